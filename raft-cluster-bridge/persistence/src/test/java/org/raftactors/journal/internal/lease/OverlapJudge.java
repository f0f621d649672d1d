package org.raftactors.journal.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.raftactors.journal.RaftLease;

/** Asks all leases every few milliseconds, including those of paused and ended members. */
final class OverlapJudge implements AutoCloseable {

  private final List<RaftLease> leases = new CopyOnWriteArrayList<>();
  private final Set<String> overlaps = ConcurrentHashMap.newKeySet();
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

  OverlapJudge() {
    var unused = thread.scheduleWithFixedDelay(this::look, 0, 5, TimeUnit.MILLISECONDS);
  }

  void watch(List<RaftLease> more) {
    leases.addAll(more);
  }

  private void look() {
    for (RaftLease one : leases) {
      String name = one.getSettings().leaseName();
      OptionalLong grant = one.grantNumber();
      for (RaftLease other : leases) {
        // The same grant before and after the other check was also held during that check.
        if (grant.isPresent()
            && !other.equals(one)
            && other.getSettings().leaseName().equals(name)
            && other.checkLease()
            && one.grantNumber().equals(grant)) {
          overlaps.add(name);
        }
      }
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
    assertThat(overlaps).as("leases with two holders at once").isEmpty();
  }
}

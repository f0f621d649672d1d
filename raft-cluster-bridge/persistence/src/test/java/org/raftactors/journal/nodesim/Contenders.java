package org.raftactors.journal.nodesim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.raftactors.cluster.nodesim.faults.ProcessFault;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Schedule;

/** Processes that contend for one lease. It judges that two holders never overlap. */
final class Contenders {

  /** The section of the lease's settings. */
  static final String PATH = "raft-actors.lease";

  private record Contender(Caller at, Lease lease) {}

  private final World world;
  private final Hosts hosts;
  private final RandomGenerator random;
  private final boolean hasTrueClocks;
  private final List<Contender> all = new ArrayList<>();
  private boolean isLoading;

  Contenders(World world, Hosts hosts, Schedule schedule) {
    this.world = world;
    this.hosts = hosts;
    this.random = world.random("contenders");
    // RaftLease: holders can overlap if clocks jump.
    this.hasTrueClocks =
        schedule.steps().stream()
            .map(Schedule.Step::action)
            .noneMatch(each -> each == ProcessFault.CLOCK_JUMP);
    next();
  }

  void load(boolean on) {
    isLoading = on;
  }

  /** Asks for the lease in a process, and tells whether that process holds the lease then. */
  CompletableFuture<Boolean> acquire(Caller at) {
    return Hosts.in(at, () -> leaseOf(at).acquire())
        .handle(
            (granted, failure) -> {
              world.count("lease " + (failure != null ? "failed" : granted ? "held" : "refused"));
              judge();
              return failure == null && granted;
            });
  }

  /** Releases the lease in all processes. */
  void releaseAll() {
    all.forEach(this::release);
  }

  private void release(Contender contender) {
    var unused = Hosts.in(contender.at, contender.lease::release);
  }

  private void next() {
    world.after(Duration.ofMillis(random.nextInt(600)), this::next);
    judge();
    if (isLoading && !all.isEmpty() && random.nextInt(8) == 0) {
      release(all.get(random.nextInt(all.size())));
    } else if (isLoading) {
      var unused = hosts.any(random).map(this::acquire);
    }
  }

  private Lease leaseOf(Caller at) {
    var lease = LeaseProvider.get(at.system()).getLease("lease", PATH, "owner");
    if (all.stream().noneMatch(each -> each.at.equals(at))) {
      all.add(new Contender(at, lease));
    }
    return lease;
  }

  /** A paused process counts, since it could go on at any moment. */
  private void judge() {
    all.removeIf(each -> !each.at.process().isAlive());
    List<Contender> holders = all.stream().filter(each -> each.lease.checkLease()).toList();
    if (holders.size() > 1 && hasTrueClocks) {
      world.fail("lease", holders.stream().map(it -> it.at.process()).toList() + " hold the lease");
    }
  }
}

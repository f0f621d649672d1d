package org.raftactors.cluster.nodesim.clients;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.nodesim.judges.ClusterHistory;
import org.raftactors.cluster.nodesim.judges.Linearizability.Request;
import org.raftactors.cluster.nodesim.judges.Progress;
import org.raftactors.cluster.nodesim.machine.Caller;

/**
 * Sets timers, and cancels some of them through any node. A timer that was set fires once and not
 * before its time, unless it was cancelled. Each timer is named after its entry.
 */
final class Timers {

  private static final Duration LONGEST = Duration.ofSeconds(6);

  private final Calls calls;
  private final Map<String, Instant> dues = new TreeMap<>();
  private final Map<String, String> keys = new TreeMap<>();

  /** The timers that were set, and that no cancellation can have reached. */
  private final Set<String> owed = new TreeSet<>();

  Timers(Calls calls) {
    this.calls = calls;
  }

  void set(Caller at, String key) {
    String entry = calls.newEntry() + ClusterHistory.TIMER;
    // The time of the log is the base, because the clock of a machine may be a day ahead.
    Instant due =
        calls.chronicle.lastTimeOf(key).plusMillis(calls.random.nextLong(LONGEST.toMillis()));
    dues.put(entry, due);
    keys.put(entry, key);
    var unused = calls.linearizability.invoke(new Request(key, entry));
    calls.judge(
        calls.call(
            at, "set " + entry, () -> at.client(key).setTimer(key, entry, due, key + " " + entry)),
        result -> {
          if (result instanceof ProposalResult.Rejected<?>) {
            calls.chronicle.rejected(entry, result);
          } else if (result instanceof ProposalResult.Committed<?>) {
            owed.add(entry);
            if (calls.random.nextBoolean()) {
              calls.later(LONGEST.dividedBy(2), node -> cancel(node, key, entry));
            }
          }
        });
  }

  private void cancel(Caller at, String key, String entry) {
    owed.remove(entry);
    calls.judge(
        calls.call(at, "cancel " + entry, () -> at.client(key).cancelTimer(key, entry)),
        result -> {
          if (result instanceof ProposalResult.Rejected<Boolean>) {
            owed.add(entry);
          } else if (result instanceof ProposalResult.Committed<Boolean> answer) {
            calls.world.count(answer.result() ? "timer cancelled" : "timer cancelled too late");
            if (answer.result()) {
              calls.chronicle.rejected(entry, "the cancellation of its timer");
            } else if (!hasFired(entry)) {
              calls.world.fail("durability", "the timer " + entry + " is gone, but has not fired");
            }
          }
        });
  }

  List<String> waitingKeys() {
    return owed.stream().filter(entry -> !hasFired(entry)).map(keys::get).distinct().toList();
  }

  /** Demands that the remaining timers fire. The cluster must have healed. */
  void finish() {
    Duration patience = Progress.patienceWithTimers(calls.world, calls.nodes());
    if (!calls.await(() -> owed.stream().allMatch(this::hasFired), patience)) {
      owed.removeIf(this::hasFired);
      calls.world.fail("exactly once", "the timers " + owed + " were set, but do not fire");
    }
    dues.forEach(
        (entry, due) -> {
          Instant fired = calls.chronicle.timeOf(entry);
          if (fired != null) {
            calls.world.count("timer fired");
            if (fired.isBefore(due)) {
              calls.world.fail("exactly once", entry + " fired at " + fired + ", before " + due);
            }
          }
        });
  }

  private boolean hasFired(String entry) {
    return calls.chronicle.resultOf(entry) != null;
  }
}

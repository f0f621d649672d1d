package org.raftactors.core.hosted.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.raftactors.core.hosted.HostedEntry;
import org.raftactors.core.hosted.HostedEntry.Decide;
import org.raftactors.core.hosted.HostedEntry.Fire;
import org.raftactors.core.hosted.HostedTable;
import org.raftactors.core.hosted.Images;
import org.raftactors.core.hosted.Outcome;
import org.raftactors.core.log.EntryKind;
import org.raftactors.core.log.LogEntry;
import org.raftactors.core.log.Payload;

/** The committed log, three replicas, and a reference table that never lags, restarts or loses. */
final class Partition {
  static final long ID = Images.PARTITION;

  private final RandomGenerator random;
  private final Post post;
  private final Oracle oracle;
  private final HostedTable reference = new HostedTable(ID, Long.MAX_VALUE);
  private final List<Committed> log = new ArrayList<>();
  private final List<Replica> replicas =
      List.of(new Replica(log, 0), new Replica(log, 400), new Replica(log, Long.MAX_VALUE));
  private Replica leader = replicas.get(2);
  private long term = 1;
  private long aheadMillis = 1_000_000;

  Partition(RandomGenerator random, Post post, Oracle oracle) {
    this.random = random;
    this.post = post;
    this.oracle = oracle;
  }

  long logMillis() {
    return post.now() + aheadMillis;
  }

  void leap() {
    aheadMillis += 3_600_000;
  }

  void propose(HostedEntry entry, Consumer<Outcome> reply) {
    commit(entry instanceof Decide decision ? leader.table().complete(decision) : entry);
    leader.answerAt(log.size(), reply);
  }

  private void commit(HostedEntry entry) {
    Committed made = commit(EntryKind.HOSTED, Payload.of(entry.encode()));
    oracle.committed(made.entry(), entry, !made.applied().isEmpty(), made.outcome());
  }

  private Committed commit(EntryKind kind, Payload payload) {
    Committed made =
        Committed.by(reference, new LogEntry(log.size() + 1L, term, logMillis(), kind, payload));
    log.add(made);
    return made;
  }

  void act() {
    Replica some = replicas.get(random.nextInt(replicas.size()));
    switch (random.nextInt(32)) {
      case 0 -> {
        leader = some;
        term++;
        commit(EntryKind.NO_OP, Payload.EMPTY);
      }
      case 1, 2 -> some.takeSnapshot();
      case 3 -> some.restart();
      case 4 -> some.restartWithOwnStorage();
      case 5 -> some.installFrom(leader);
      case 6, 7, 8 -> some.apply(random.nextInt(30));
      case 9, 10, 11 -> { // by a clock that may be ahead
        for (Fire fire : leader.table().due(logMillis() + random.nextInt(500), 2, 100)) {
          post.send(() -> commit(fire));
        }
      }
      default -> leader.apply(random.nextInt(30));
    }
  }

  void settle() {
    replicas.forEach(replica -> replica.apply(Integer.MAX_VALUE));
  }

  /** Fires the last timers, compares the replicas, and lets everything expire. */
  void finish() {
    leap();
    leader.table().due(logMillis(), Integer.MAX_VALUE, Long.MAX_VALUE).forEach(this::commit);
    oracle.requireAllFired();
    settle();
    for (Replica replica : replicas) {
      replica.requireSameRecordsAs(reference);
      replica.readLog();
    }
    for (int step = 0; step < 10; step++) {
      leap();
      commit(EntryKind.NO_OP, Payload.EMPTY);
    }
    reference.forgetSkipped(log.size());
    Oracle.require(reference.image().isEmpty(), "never forgotten", log.size());
  }

  String endOfLog() {
    StringBuilder text = new StringBuilder();
    log.subList(Math.max(0, log.size() - 30), log.size())
        .forEach(each -> text.append('\n').append(each));
    return text.toString();
  }
}

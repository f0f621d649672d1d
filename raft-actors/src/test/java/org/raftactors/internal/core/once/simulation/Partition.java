package org.raftactors.internal.core.once.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.random.RandomGenerator;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Envelope;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Decide;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Fire;
import org.raftactors.internal.core.once.ExactlyOnceTable;
import org.raftactors.internal.core.once.Outcome;
import org.raftactors.internal.core.once.client.Copy;

/** The committed log, three replicas, and a reference table that never lags, restarts or loses. */
final class Partition {
  private static final int REPLICAS = 3;

  /** Memory for results of each replica, and last of the reference. */
  private static final List<Long> KEPT = List.of(0L, 400L, Long.MAX_VALUE, Long.MAX_VALUE);

  final long id;

  private final RandomGenerator random;
  private final Post post;
  private final Oracle oracle;
  private final ExactlyOnceTable reference;
  private final List<Committed> log = new ArrayList<>();
  private final List<Replica> replicas = new ArrayList<>();
  private Replica leader;
  private long lastEntryAt;
  private long term;
  private long generation;
  private boolean sealed;

  Partition(RandomGenerator random, Post post, Oracle oracle) {
    this(
        1,
        KEPT.stream().map(bytes -> new ExactlyOnceTable(1, bytes)).toList(),
        random,
        post,
        oracle);
  }

  private Partition(
      long id, List<ExactlyOnceTable> tables, RandomGenerator random, Post post, Oracle oracle) {
    this.id = id;
    this.random = random;
    this.post = post;
    this.oracle = oracle;
    this.reference = tables.get(REPLICAS);
    for (int i = 0; i < REPLICAS; i++) {
      replicas.add(new Replica(id, log, KEPT.get(i), tables.get(i)));
    }
    this.leader = replicas.get(REPLICAS - 1);
    this.lastEntryAt = post.now();
    this.term = id * 1_000; // no two logs share a term
  }

  private long logMillis() {
    return post.logMillis();
  }

  long generation() {
    return generation;
  }

  boolean admits(long requested) {
    return !sealed && requested == generation;
  }

  /** Splits. Each replica of the child begins with the table that one of these has made. */
  Partition split(long child, LongPredicate moves) {
    Map<Integer, ExactlyOnceTable> seeds = new TreeMap<>();
    reshape((table, place) -> seeds.put(place, table.split(child, moves)));
    settle();
    return new Partition(child, List.copyOf(seeds.values()), random, post, oracle);
  }

  void setSealed(boolean closed) {
    reshape((table, place) -> table.closeLanes());
    sealed = closed;
  }

  /** Merges. Each replica takes the table of any replica of the source. */
  void absorb(Partition source) {
    source.settle();
    long millis = logMillis();
    reshape(
        (table, place) ->
            table.merge(
                place == REPLICAS ? source.reference : source.anyReplica().table(), millis));
  }

  private void reshape(BiConsumer<ExactlyOnceTable, Integer> change) {
    generation++;
    commit(EntryKind.NO_OP, Payload.EMPTY);
    change.accept(reference, REPLICAS);
    for (int i = 0; i < REPLICAS; i++) {
      int place = i;
      replicas.get(i).reshapeAtEnd(table -> change.accept(table, place));
    }
  }

  private Replica anyReplica() {
    return replicas.get(random.nextInt(REPLICAS));
  }

  void propose(Copy<Call> copy, Consumer<Outcome> reply) {
    commit(
        copy.entry() instanceof Decide decision
            ? leader.table().complete(decision).encode()
            : copy.encode());
    leader.answerAt(log.size(), reply);
  }

  private void commit(ExactlyOnceEntry entry) {
    commit(entry.encode());
  }

  private void commit(byte[] bytes) {
    Committed made = commit(EntryKind.HOSTED, Payload.of(bytes));
    long named = made.outcome().index();
    Oracle.require(
        named == 0
            || (named <= log.size()
                && log.get((int) named - 1).entry().term() == made.outcome().term()),
        "token of another log",
        made);
    oracle.committed(made.entry(), !made.applied().isEmpty(), made.outcome());
  }

  private Committed commit(EntryKind kind, Payload payload) {
    Committed made =
        Committed.by(reference, new LogEntry(log.size() + 1L, term, logMillis(), kind, payload));
    log.add(made);
    lastEntryAt = post.now();
    return made;
  }

  void act() {
    if (sealed) {
      return;
    }
    Replica some = anyReplica();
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
          post.send(
              () -> {
                if (!sealed) {
                  commit(fire);
                }
              });
        }
      }
      case 12 -> commit(Envelope.quiet(post.now() - lastEntryAt));
      default -> leader.apply(random.nextInt(30));
    }
  }

  void settle() {
    replicas.forEach(replica -> replica.apply(Integer.MAX_VALUE));
  }

  /** Fires the last timers, compares the replicas, and lets everything expire. */
  void finish() {
    post.leap();
    leader.table().due(logMillis(), Integer.MAX_VALUE, Long.MAX_VALUE).forEach(this::commit);

    settle();
    for (Replica replica : replicas) {
      replica.requireSameRecordsAs(reference);
      replica.readLog();
    }
    for (int step = 0; step < 10; step++) {
      post.leap();
      commit(EntryKind.NO_OP, Payload.EMPTY);
    }
    reference.forgetSkipped(log.size());
    Oracle.require(reference.image().isEmpty(), "never forgotten", log.size());
  }

  String endOfLog() {
    StringBuilder text = new StringBuilder("\npartition " + id);
    log.subList(Math.max(0, log.size() - 30), log.size())
        .forEach(each -> text.append('\n').append(each));
    return text.toString();
  }
}

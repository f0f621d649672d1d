package org.raftactors.journal.internal.moving;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.persistence.query.Offset;
import org.jspecify.annotations.Nullable;
import org.raftactors.journal.MoveReport;
import org.raftactors.journal.MoveReport.Counts;
import org.raftactors.journal.MoveReport.Problem;
import org.raftactors.journal.internal.moving.Checksums.Item;

/** Adds up what the threads of a move have copied, compared and found. */
final class Tally {

  /** What is counted. */
  enum Kind {
    EVENT,
    SNAPSHOT,
    STATE
  }

  private static final int LISTED_OF_A_KIND = 1000;

  private static final class Counter {
    long events;
    long snapshots;
    long states;
    long checksum;

    void add(Kind kind, long count, long checksums) {
      events += kind == Kind.EVENT ? count : 0;
      snapshots += kind == Kind.SNAPSHOT ? count : 0;
      states += kind == Kind.STATE ? count : 0;
      checksum += checksums;
    }

    Counts counts() {
      return new Counts(events, snapshots, states);
    }
  }

  private final long ids;
  private final Counter copied = new Counter();
  private final Counter inSource = new Counter();
  private final Counter inTarget = new Counter();
  private final List<Problem> changed = new ArrayList<>();
  private final List<Problem> others = new ArrayList<>();
  private long idsDone;
  private long problemCount;

  Tally(long ids) {
    this.ids = ids;
  }

  synchronized void copied(Kind kind, long count) {
    copied.add(kind, count, 0);
  }

  /** Counts what each side has at one place, and tells whether both have the same. */
  boolean compare(Kind kind, @Nullable Item source, @Nullable Item target) {
    boolean isSame = source == null ? target == null : target != null && source.isSameAs(target);
    add(inSource, kind, source);
    add(inTarget, kind, isSame ? source : target);
    return isSame;
  }

  private synchronized void add(Counter counter, Kind kind, @Nullable Item item) {
    if (item != null) {
      counter.add(kind, 1, item.checksum());
    }
  }

  // The ids of a running system must not crowd the real problems out of the list.
  synchronized void done(Optional<Problem> outcome) {
    idsDone++;
    outcome.ifPresent(
        problem -> {
          problemCount++;
          List<Problem> listed = problem.kind() == Problem.Kind.CHANGED ? changed : others;
          if (listed.size() < LISTED_OF_A_KIND) {
            listed.add(problem);
          }
        });
  }

  synchronized MoveReport report(Optional<Offset> offset) {
    List<Problem> problems = new ArrayList<>();
    for (List<Problem> listed : List.of(others, changed)) {
      listed.stream().sorted(Comparator.comparing(Problem::id)).forEach(problems::add);
    }
    return new MoveReport(
        ids,
        idsDone,
        copied.counts(),
        inSource.counts(),
        inTarget.counts(),
        inSource.checksum,
        inTarget.checksum,
        problemCount,
        problems,
        offset);
  }
}

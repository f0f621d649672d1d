package org.raftactors.state.internal.rows;

import static org.raftactors.state.internal.rows.Section.RECEIVED;
import static org.raftactors.state.internal.rows.Section.SENT;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Letter.Stage;
import org.raftactors.internal.core.post.Packet;

/**
 * The rules by which a partition applies the steps of a {@link
 * org.raftactors.internal.commands.post.PairSweep}. A step may arrive late or twice, so it does
 * nothing unless its mark is as the sweep has seen it. Replicas must decide alike, so these rules
 * can never change.
 *
 * <p>A message from a leader whose clock was ahead keeps its marks until that time has come.
 *
 * @param floor gives the partition's floor
 * @param setFloor replaces the floor in the open batch, which stores it together with the rows
 */
record Forgetting(Supplier<Floor> floor, Consumer<Floor> setFloor) {

  /** Gives the stored mark of a pair that a step names. */
  interface Marks {
    @Nullable Letter get(Section section, Letter named);
  }

  boolean hasBegun() {
    return floor.get().exists();
  }

  /** Tells whether a pair has a mark at its sender, or may be a forgotten pair of a lasting key. */
  boolean mayHaveSent(Call call, Letter pair) {
    LetterRows rows = new LetterRows(call);
    return rows.get(SENT, pair) != null || (hasBegun() && rows.hasAny(Section.ROWS, pair.from()));
  }

  /** Reads a target's mark, for which the floor stands in if there is none. */
  Letter received(LetterRows rows, Letter pair) {
    Letter mark = rows.get(RECEIVED, pair);
    return mark != null ? mark : floor.get().markOf(pair);
  }

  /** A first letter is later than all forgotten letters, even if the clock has gone back. */
  long timeAfter(Letter last, long millis) {
    return last.number() == 0 ? Math.max(millis, floor.get().millis() + 1) : millis;
  }

  /** Answers {@link Packet.Kind#LAST_SENT} for one pair. */
  static Letter lastSent(LetterRows rows, Letter pair) {
    Letter last = rows.mark(SENT, pair);
    byte[] flag = new byte[pair.isLive() && rows.hasAny(Section.ROWS, pair.from()) ? 1 : 0];
    return new Letter(
        last.from(), last.to(), last.number(), last.sentAt(), last.previous(), last.hash(), flag);
  }

  /** Returns the row that a step expects. A sender's mark has no stage. */
  static Letter expectedRow(Section section, Letter named) {
    return section == SENT || named.isLive() ? named.inStage(Stage.LIVE, 0) : named;
  }

  /** Implements {@link org.raftactors.internal.commands.post.Post#hasMarksOf}. */
  static boolean hasMarksOf(LetterRows rows, Packet step) {
    Section section = step.kind() == Packet.Kind.FORGET ? SENT : RECEIVED;
    return marksIn(step).stream().allMatch(each -> rows.has(section, expectedRow(section, each)));
  }

  private static List<Letter> marksIn(Packet step) {
    int last = step.letters().size() - 1;
    return step.letters().get(last).stage() == Stage.PROPOSER
        ? step.letters().subList(0, last)
        : step.letters();
  }

  void apply(LetterRows rows, Marks marks, BacklogCounter backlog, Packet step, long millis) {
    // A deletion always changes the floor, so that a late reset cannot take the absent mark for the
    // one that it has read. One millisecond for each mark could outrun the clock.
    long higherFloor = floor.get().millis() + 1;
    Letter end = step.letters().get(step.letters().size() - 1);
    long cluster = end.stage() == Stage.PROPOSER ? end.previous() : Letter.NO_CLUSTER;
    for (Letter expected : marksIn(step)) {
      if (step.kind() == Packet.Kind.FORGET) {
        forget(rows, marks, backlog, expected, cluster);
        continue;
      }
      Letter mark = marks.get(RECEIVED, expected);
      if (mark == null || !mark.isUnchangedFrom(expected)) {
        continue;
      }
      if (step.kind() == Packet.Kind.RETIRE) {
        rows.put(RECEIVED, mark.inStage(Stage.RETIRED, millis));
      } else if (mark.stage() == Stage.RETIRED) {
        rows.put(RECEIVED, mark.inStage(Stage.ALONE, millis));
      } else if (mark.stage() == Stage.ALONE) {
        rows.delete(RECEIVED, mark);
        raiseFloor(Math.max(higherFloor, mark.sentAt()), cluster);
      }
    }
  }

  /** Letters are settled in their order, so none waits if the last letter does not. */
  private void forget(
      LetterRows rows, Marks marks, BacklogCounter backlog, Letter retired, long cluster) {
    Letter last = marks.get(SENT, retired);
    if (last != null
        && last.matches(retired)
        && !backlog.waits(rows, last)
        && backlog.stallOf(rows, last) == null) {
      rows.delete(SENT, last);
      raiseFloor(Math.max(last.sentAt(), retired.sentAt()), cluster);
    }
  }

  private void raiseFloor(long least, long cluster) {
    setFloor.accept(floor.get().raisedTo(least, cluster));
  }
}

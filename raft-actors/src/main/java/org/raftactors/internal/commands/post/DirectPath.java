package org.raftactors.internal.commands.post;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.internal.commands.calls.CallOutcome;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.internal.core.once.Verdict.Direct;
import org.raftactors.internal.core.once.Verdict.Run;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.core.step.StepBound;

/**
 * Decides which messages a recording leader applies in the entry that would otherwise store them as
 * letters. These are a caller's messages to other keys of the partition, due commands, and the
 * outcomes of calls. Whatever a message sends is a letter, and so is each message that fails here.
 *
 * <p>A direct message has no number and changes no mark, so it must never pass a letter of its
 * pair. The applied marks must show that the target has every letter, and the round must not have
 * added a letter. The draft has no marks, calls or scheduled commands, so this class notes what the
 * round does to them, and must be shown each of its entries.
 *
 * <p>A pair that sends in every round would always have a letter on its way. So some rounds
 * <i>catch up</i>: they first deliver the waiting letters of such a pair, as a relay would. The
 * relay's own delivery then does not fit and is repeated, which is why only few rounds do this.
 *
 * <p>Belongs to one round; nothing is durable. Only leaders run it, so its rules may change.
 */
public final class DirectPath {

  /** Runs the messages of one entry on the draft. */
  public interface Runner {
    /** Tells whether the entry takes a further message. */
    boolean takes(Letter message);

    /** Returns null if the message has failed. */
    @Nullable Run run(Letter message, int placeInEntry);
  }

  private static final StepBound HEAVIEST_CATCH_UP =
      new StepBound("bytes of the letters with which a pair catches up", 256 << 10, 1);

  private final Post post;
  private final Recorder.Draft draft;
  private final boolean mayCatchUp;

  /** The pairs that the round has given a letter, or may have. */
  private final Set<List<String>> posted = new HashSet<>();

  /** The pairs whose targets' marks the round may have moved. */
  private final Set<List<String>> delivered;

  private final Set<List<String>> caughtUp = new HashSet<>();

  /** The names of each key's calls and scheduled commands that the round may have changed. */
  private final Map<String, Set<String>> changed = new HashMap<>();

  /** Whether the round has a step that changes which pairs may go on. */
  private boolean isClosed;

  private boolean forgets;
  private boolean hasTriedToCatchUp;

  /**
   * Begins a round.
   *
   * @param delivered the pairs that the round's deliveries have named. A pair that catches up is
   *     added, and no later delivery of the round may then run for it
   */
  public DirectPath(
      Post post, Recorder.Draft draft, Set<List<String>> delivered, boolean mayCatchUp) {
    this.post = post;
    this.draft = draft;
    this.delivered = delivered;
    this.mayCatchUp = mayCatchUp;
  }

  public boolean hasTriedToCatchUp() {
    return hasTriedToCatchUp;
  }

  /**
   * Runs the messages of an entry whose own commands have all returned, and marks them in the
   * changes of these commands.
   *
   * @param runs none for a packet other than a delivery, which need not have been admitted
   * @param room the bytes that the record may still take
   */
  public List<Direct> run(
      ApplyContext at, @Nullable Packet packet, List<Run> runs, long room, Runner runner) {
    Entry entry = new Entry(at, runs.size(), room, runner);
    if (packet == null) {
      runs.forEach(run -> entry.follow(run, true));
      return entry.done;
    }
    switch (packet.kind()) {
      case DELIVER -> runs.forEach(run -> entry.follow(run, false));
      case DUE, OUTCOME -> entry.takeOwn(packet);
      case SETTLE, RESUME -> {} // A pair that is resumed counts as stalled for this round.
      case RETIRE, FORGET, FADE -> forgets = true; // Marks that fit go on fitting.
      default -> isClosed = true;
    }
    return entry.done;
  }

  /** Returns false if the round has changed this name before. */
  private boolean change(String key, String name) {
    return changed.computeIfAbsent(key, any -> new HashSet<>()).add(name);
  }

  /** The direct messages of one entry. */
  private final class Entry {
    final List<Direct> done = new ArrayList<>(0);
    private final ApplyContext at;
    private final long millis;
    private final int commands;
    private final Runner runner;
    private long room;

    Entry(ApplyContext at, int commands, long room, Runner runner) {
      this.at = at;
      this.millis = at.timestamp().toEpochMilli();
      this.commands = commands;
      this.room = room - Integer.BYTES;
      this.runner = runner;
    }

    /** A key's message to itself stays a letter, because keys divide long work in that way. */
    void follow(Run run, boolean mayBeDirect) {
      for (Changes.Later each : Changes.laterOf(run.changes())) {
        if (each.kind() == Changes.Kind.SCHEDULE) {
          change(each.key(), each.name());
        } else if (at.owns(each.name())) {
          Letter message =
              Letter.direct(each.key(), each.name(), each.value())
                  .traced(Changes.traceOf(run.changes()));
          if (mayBeDirect && !message.isToItself() && take(message, "")) {
            Changes.markAsDirect(run.changes(), each);
          } else {
            posted.add(message.pair());
            if (mayBeDirect) {
              post.missedDirectPath(message);
            }
          }
        }
      }
    }

    void takeOwn(Packet packet) {
      boolean isAdmitted = post.admits(at, packet);
      boolean isDue = packet.kind() == Packet.Kind.DUE;
      Map<String, List<Post.Due>> due =
          isAdmitted && isDue
              ? post.timetable().dueOf(packet.letters().stream().map(Letter::from).toList(), millis)
              : Map.of();
      for (Letter each : packet.letters()) {
        boolean leavesNoLetter =
            isAdmitted
                && (isDue
                    ? takeDue(each.from(), due.getOrDefault(each.from(), List.of()))
                    : takeOutcome(each));
        if (!leavesNoLetter) {
          posted.add(List.of(each.from(), each.from()));
        }
      }
    }

    /** Once a key has run a command, its other commands stay scheduled for a later entry. */
    private boolean takeDue(String key, List<Post.Due> due) {
      if (changed.containsKey(key)) {
        return false;
      }
      boolean hasRun = false;
      for (Post.Due each : due) {
        if (!take(Letter.direct(key, key, each.command()), each.name())) {
          break;
        }
        change(key, each.name());
        hasRun = true;
      }
      return hasRun;
    }

    private boolean takeOutcome(Letter outcome) {
      String key = outcome.from();
      String id = outcome.to();
      byte[] command = CallOutcome.commandOf(outcome);
      boolean isFirst = change(key, id);
      return command == null
          || (isFirst
              && post.calls().find(key, id) != null
              && take(Letter.direct(key, key, command).traced(CallOutcome.traceOf(outcome)), id));
    }

    private boolean take(Letter message, String name) {
      return !isClosed
          && !posted.contains(message.pair())
          && room > 0
          && runner.takes(message)
          && (caughtUp.contains(message.pair()) || catchUp(message))
          && run(message, name);
    }

    /** Returns true if the target now has all letters of the pair. */
    private boolean catchUp(Letter pair) {
      boolean tries = mayCatchUp && !forgets && !delivered.contains(pair.pair());
      List<Letter> letters = post.undelivered(pair, tries ? HEAVIEST_CATCH_UP.get() : 0);
      if (letters != null && letters.isEmpty()) {
        return true;
      }
      hasTriedToCatchUp |= tries;
      if (letters == null) {
        return false;
      }
      for (Letter each : letters) {
        if (each.sentAt() > millis || !runner.takes(each) || !run(each, "")) {
          return false;
        }
        delivered.add(pair.pair());
      }
      return caughtUp.add(pair.pair()) && !posted.contains(pair.pair());
    }

    private boolean run(Letter message, String name) {
      draft.beginEntry();
      Run run = runner.run(message, commands + done.size());
      Direct direct = run == null ? null : new Direct(message, name, run);
      if (direct == null || direct.size() > room || mayLoop(direct)) {
        draft.undoEntry();
        return false;
      }
      room -= direct.size();
      done.add(direct);
      follow(direct.run(), false);
      return true;
    }

    /** Only by its letters can a node report a key that keeps scheduling for the present. */
    private boolean mayLoop(Direct own) {
      return own.message().isToItself()
          && Changes.laterOf(own.run().changes()).stream().anyMatch(each -> each.isDueBy(millis));
    }
  }
}

package org.raftactors.internal.core.script;

import java.util.List;
import java.util.Optional;
import org.raftactors.internal.core.ReshapeAnswer;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.core.reshape.FenceChange;
import org.raftactors.internal.core.reshape.Span;

/** The commands of scripts that split and merge. */
final class ScriptFences {

  private static final Span LOWER = new Span(1, 0, 9);
  private static final Span UPPER = new Span(1, 10, -1);

  /** Time of every seal that is absorbed: far ahead of the clocks of a script. */
  private static final long SEALED_MILLIS = 9_000_000;

  private ScriptFences() {}

  /** Takes {@code R EXPECTED GENERATION KIND}. A child is planned with the first members. */
  static void reshape(ScriptCluster cluster, ScriptReplica replica, List<String> arguments) {
    Configuration first = cluster.configuration();
    Optional<Attachment> attachment =
        switch (arguments.get(3)) {
          case "split" ->
              Optional.of(
                  new Attachment.Split(1, 2, LOWER, UPPER, first.voters(), first.learners()));
          case "seal" -> Optional.of(new Attachment.Seal(1, 2));
          case "absorb" -> Optional.of(new Attachment.Absorb(1, 2, 2, UPPER, SEALED_MILLIS));
          case "give-up" -> Optional.empty();
          default -> throw new IllegalArgumentException("no change is called " + arguments.get(3));
        };
    FenceChange change =
        new FenceChange(
            Long.parseLong(arguments.get(1)), Long.parseLong(arguments.get(2)), attachment);
    replica.step(
        core -> {
          ReshapeAnswer answer = core.reshape(change, cluster.now());
          cluster.transcript().answer(replica.id() + " answers " + answer);
        });
  }

  /** Starts a replica over as that of a child whose seed is not on its node. */
  static void withoutSeed(ScriptReplica replica) {
    replica.crash();
    replica.insert(new ScriptDisk(SnapshotBase.initial(Configuration.ofVoters(List.of()))));
    replica.start(false);
  }

  /** The generation in the name of a proposal, such as {@code a@2}. */
  static long generationOf(String name) {
    int at = name.indexOf('@');
    return at < 0 ? Fence.UNFENCED : Long.parseLong(name.substring(at + 1));
  }

  /** Checks an entry against the fence that is applied before it. */
  static void check(LogEntry entry, Fence fence) {
    if (entry.kind() == EntryKind.COMMAND) {
      long routedBy = Math.max(1, generationOf(EntryText.name(entry.payload())));
      Require.that(
          fence.equals(new Fence(routedBy, false)),
          "%s is applied under %s",
          EntryText.format(entry),
          fence);
    } else if (Attachment.of(entry) instanceof Attachment.Absorb) {
      Require.that(
          entry.timestampMillis() >= SEALED_MILLIS,
          "%s is earlier than the seal",
          entry.position());
    }
  }
}

package org.raftactors.journal.internal.pekko;

import java.util.Optional;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.raftactors.internal.support.pekko.Versions;
import org.slf4j.LoggerFactory;

/**
 * Checks the application's versions for this module, which needs Pekko 1.2 for two reasons. Pekko
 * 1.1 cannot switch off the global order of a journal's answers, so one partition without a leader
 * holds up all entities. It also lacks an interface that the read journal implements.
 */
public final class JournalVersions {

  private JournalVersions() {}

  /** Checks at the start. A client without a replica works with Pekko 1.1, so it is only warned. */
  public static void require(ClassicActorSystemProvider system) {
    String mode = "raft-actors.persistence.replicated.mode";
    boolean isClient = system.classicSystem().settings().config().getString(mode).equals("client");
    if (isClient) {
      Versions.require(system);
    } else {
      requireAll(system);
    }
  }

  /** Checks for a node, or for the read journal. */
  public static void requireAll(ClassicActorSystemProvider system) {
    Optional<String> reason = tooOld(system);
    if (reason.isPresent()) {
      throw new IllegalStateException(reason.get());
    }
    Versions.require(system);
  }

  /** Tells a client what it lacks with Pekko 1.1. */
  public static void warnIfTooOld(ClassicActorSystemProvider system) {
    tooOld(system)
        .ifPresent(
            reason ->
                LoggerFactory.getLogger(JournalVersions.class)
                    .warn(
                        "{} This client goes on, but it has no read journal, and one partition"
                            + " without a leader holds up the answers of all partitions.",
                        reason));
  }

  private static Optional<String> tooOld(ClassicActorSystemProvider system) {
    return Versions.tooOldFor(
        "The replicated journal of Raft Actors", Versions.PEKKO_OF_JOURNAL, system);
  }
}

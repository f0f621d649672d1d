package org.raftactors.journal.internal.moving;

import java.util.Optional;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.journal.MoveReport.Problem;

/**
 * Reports an id of which the source has no trace. Two empty sides are equal, but such an id usually
 * is the damaged name of an entity that the move would then leave out.
 */
final class UnknownId {

  private UnknownId() {}

  static Optional<Problem> problem(String id, Side source, String lacking) {
    String text =
        "%s has no %s for the id %s. Check the id for blanks, quotation marks and invisible"
            + " characters, and check the plugins and their database. If the entity has stored"
            + " nothing, leave its id out";
    return Optional.of(
        new Problem(id, Problem.Kind.FAILED, text.formatted(source, lacking, LogText.key(id))));
  }
}

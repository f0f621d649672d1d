package org.raftactors.journal.internal.admin;

import org.raftactors.internal.support.monitoring.LogText;
import picocli.CommandLine.Parameters;

/** A command about one entity. */
abstract class EntityCommand extends ClientCommand {

  @Parameters(paramLabel = "ID")
  String id = "";

  EntityCommand(JournalTool tool) {
    super(tool);
  }

  /** Complains that the journal has nothing of a kind under the id. */
  boolean failAsUnknown(String what) {
    return fail(
        "the journal has no %s of %s. The persistence id of a typed entity is written as 'TYPE|ID'"
            .formatted(what, LogText.key(id)));
  }
}

package org.raftactors.journal.testing;

import org.raftactors.journal.internal.machine.Slices;
import org.raftactors.planted.BuggyCode;
import org.raftactors.planted.Patch;
import org.raftactors.planted.PlantedBug;

/** Chooses the classes that are loaded anew for a bug in the journal. */
public final class BuggyJournal {

  private BuggyJournal() {}

  public static BuggyCode with(PlantedBug... bugs) {
    // Slices is shared, since finding its keys takes a while.
    return Patch.of(bugs)
        .load(
            name ->
                name.startsWith("org.raftactors.journal.") && !name.equals(Slices.class.getName()));
  }
}

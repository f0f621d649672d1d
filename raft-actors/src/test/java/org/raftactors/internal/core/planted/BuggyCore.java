package org.raftactors.internal.core.planted;

import org.raftactors.planted.BuggyCode;
import org.raftactors.planted.Patch;
import org.raftactors.planted.PlantedBug;

/** Chooses the classes that are loaded anew for a bug in the core: the core and its tests. */
final class BuggyCore {

  private BuggyCore() {}

  static BuggyCode with(PlantedBug... bugs) {
    return Patch.of(bugs)
        .load(
            name ->
                name.startsWith("org.raftactors.internal.core.")
                    || name.startsWith("org.raftactors.testkit."));
  }
}

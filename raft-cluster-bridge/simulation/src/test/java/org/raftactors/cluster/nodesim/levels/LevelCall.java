package org.raftactors.cluster.nodesim.levels;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.internal.support.format.FormatLevel;

/** The last step of an upgrade, after which leaders write the newest formats. It may be refused. */
public enum LevelCall implements Action {
  RAISE_TO_THE_NEWEST_LEVEL;

  @Override
  public boolean perform(Occasion on) {
    List<Machine> serving = on.site().serving();
    if (serving.isEmpty()) {
      return false;
    }
    NodeProcess at = on.oneOf(serving).process();
    on.say("raise the level through " + at.process());
    var unused =
        CompletableFuture.supplyAsync(
            () -> at.node().cluster().raiseLevel(FormatLevel.NEWEST), at.process());
    return true;
  }
}

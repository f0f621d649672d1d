package org.raftactors.cluster.nodesim.archive;

import java.util.function.BooleanSupplier;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Site;

/** Performs an action amid requests, while the nodes pause for the next restore point. */
record AtAPause(Action action) implements Action {

  @Override
  public String name() {
    return "PAUSE_MEETS_" + action.name();
  }

  @Override
  public boolean perform(Occasion on) {
    BooleanSupplier rages = on.whileItsStormRages();
    Site site = on.site();
    Runnable strike =
        () -> {
          if (rages.getAsBoolean() && action.perform(on)) {
            site.world().count("archive: " + action.name() + " in a pause");
          }
        };
    site.part(Archives.class)
        .pauses
        .atTheNext(
            () -> {
              ArchiveAction.burst(on);
              site.world().after(on.random().nextLong(2 * site.shape().networkNanos()), strike);
            });
    return true;
  }
}

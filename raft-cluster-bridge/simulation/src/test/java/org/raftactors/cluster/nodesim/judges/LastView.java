package org.raftactors.cluster.nodesim.judges;

import java.util.Optional;
import org.raftactors.cluster.nodesim.judges.Majorities.View;
import org.raftactors.cluster.nodesim.schedule.Site;

/**
 * The newest view that {@link Copies} has seen. A judge needs it if a storm ends while no node
 * serves, because the nodes that wait for their start may be a majority.
 */
final class LastView {

  private Optional<View> view = Optional.empty();

  static LastView of(Site site) {
    if (site.part(LastView.class) == null) {
      site.addPart(LastView.class, new LastView());
    }
    return site.part(LastView.class);
  }

  /** The last node that serves may lag, while the nodes that start know a newer map. */
  void note(View seen) {
    if (view.filter(old -> old.cluster().equals(seen.cluster()) && old.version() > seen.version())
        .isEmpty()) {
      view = Optional.of(seen);
    }
  }

  /** Forgets the view, because its cluster has been replaced. */
  void forget() {
    view = Optional.empty();
  }

  Optional<View> get() {
    return view;
  }
}

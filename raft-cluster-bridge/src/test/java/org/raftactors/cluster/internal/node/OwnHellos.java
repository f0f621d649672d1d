package org.raftactors.cluster.internal.node;

import java.util.Optional;
import org.raftactors.cluster.internal.map.bootstrap.Greeting;
import org.raftactors.cluster.internal.map.rollback.StoreNews;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.support.formation.ClusterView;
import org.raftactors.internal.support.format.FormatLevel;

/** Makes hellos of this release. */
final class OwnHellos {

  private OwnHellos() {}

  static NodeCommand.Hello toN1(
      long run, long number, Greeting greeting, ClusterView view, Optional<StoreNews> news) {
    return new NodeCommand.Hello(
        NodeCommand.VERSION,
        "n1",
        run,
        number,
        false,
        greeting,
        view,
        news,
        Optional.empty(),
        Optional.empty(),
        FormatLevel.NEWEST,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        0,
        Optional.empty(),
        Optional.empty(),
        true);
  }
}

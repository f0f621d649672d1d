package org.raftactors.cluster;

import java.util.Objects;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.RaftStreams;
import org.raftactors.cluster.internal.client.ApplicationRoutes;
import org.raftactors.cluster.internal.client.ClientEngine;
import org.raftactors.cluster.internal.client.routing.Routes;
import org.raftactors.cluster.internal.runtime.post.NodePost;
import org.raftactors.cluster.internal.runtime.state.ApplicationCheck;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.support.settings.NodeSettings;

/** Makes the clients and streams of a node, for its main application and for named ones. */
record NodeClients(
    ActorSystem<?> system,
    NodeSettings settings,
    NodeHost host,
    NodeLifecycle lifecycle,
    ProcessViews views) {

  NodeClients(
      ActorSystem<?> system, NodeSettings settings, NodeHost host, NodeLifecycle lifecycle) {
    this(
        system,
        settings,
        host,
        lifecycle,
        new ProcessViews(host, ways -> engine(system, settings, lifecycle, ways)));
  }

  <C, Q, R> RaftClient<C, Q, R> of(RaftApplication<C, Q, R> application) {
    return new RaftClient<>(
        hostOf(application), engine(host.routes()), application.codecs(), views);
  }

  <C, Q, R> RaftClient<C, Q, R> of(NamedApplication<C, Q, R> named) {
    ApplicationRoutes own = new ApplicationRoutes(host, named.name());
    return new RaftClient<>(own, engine(own), named.application());
  }

  /** Makes the ways of the node's relays, which have clients of their own. */
  NodePost post(NodeState state) {
    return new NodePost(
        system,
        state,
        host,
        routes -> engine(routes).internal(),
        name -> Objects.requireNonNull(lifecycle.applications()).get(name).codecs().command(),
        RequestId::hash,
        lifecycle::changes);
  }

  private NodeHost hostOf(RaftApplication<?, ?, ?> main) {
    return new NodeHost(host, new ApplicationCheck(main, lifecycle::applications));
  }

  private ClientEngine engine(Routes ways) {
    return engine(system, settings, lifecycle, ways);
  }

  private static ClientEngine engine(
      ActorSystem<?> system, NodeSettings settings, NodeLifecycle lifecycle, Routes ways) {
    ClientEngine engine =
        new ClientEngine(
            system, settings.client(), ways, lifecycle.partitionSettings().core().maxEntryBytes());
    lifecycle.closeWithNode(engine);
    return engine;
  }

  <C> RaftStreams<C> streams(RaftApplication<C, ?, ?> application, Optional<String> name) {
    return ApplicationRoutes.streams(
        name.isEmpty() ? hostOf(application) : host, application.codecs().command(), name);
  }
}

package org.raftactors.cluster;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.client.ApplicationRoutes;
import org.raftactors.cluster.internal.client.ClientEngine;
import org.raftactors.cluster.internal.client.ClientHost;
import org.raftactors.cluster.internal.client.routing.Routes;
import org.raftactors.cluster.internal.client.views.ViewMessages;
import org.raftactors.cluster.internal.client.views.Views;
import org.raftactors.cluster.internal.map.system.ApplicationPart;

/** Makes the {@link Views} of a process at their first use. All its clients share them. */
final class ProcessViews {
  private final ClientHost host;
  private final Function<Routes, ClientEngine> engines;
  private @Nullable Views views;

  ProcessViews(ClientHost host, Function<Routes, ClientEngine> engines) {
    this.host = host;
    this.engines = engines;
  }

  synchronized Views get() {
    if (views == null) {
      var routes = new ApplicationRoutes(host, ApplicationPart.VIEWS);
      ClientEngine engine = engines.apply(routes);
      // The source reads only rows and logs, so its codecs are never used.
      var source = new RaftClient<>(host, engines.apply(host.routes()), ViewMessages.CODECS, null);
      var table = new RaftClient<>(routes, engine, ViewMessages.CODECS, null);
      var logs = source.plain().internal().logs(true);
      views = new Views(source, logs, table, engine.maxRequestBytes());
    }
    return views;
  }
}

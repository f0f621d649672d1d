package org.raftactors.cluster.internal.map.discovery;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.discovery.Discovery;
import org.apache.pekko.discovery.Lookup;
import org.apache.pekko.discovery.ServiceDiscovery.Resolved;
import org.apache.pekko.discovery.ServiceDiscovery.ResolvedTarget;
import org.raftactors.cluster.internal.map.discovery.ContactPoints.Point;
import org.raftactors.internal.support.process.Stages;

/** The only class that needs {@code pekko-discovery}. It is loaded at the first lookup. */
final class PekkoLookup {

  private PekkoLookup() {}

  static CompletionStage<List<Point>> lookUp(ActorSystem<?> system, String service) {
    Lookup query = Lookup.isValidSrv(service) ? Lookup.parseSrv(service) : Lookup.create(service);
    int ownPort = system.settings().config().getInt("pekko.remote.artery.canonical.port");
    var answer = Discovery.get(system).discovery().lookup(query, ContactPoints.TIMEOUT);
    return Stages.plain(answer).thenApply(resolved -> points(resolved, ownPort));
  }

  /** Remoting answers only to its canonical host, which may be the name or the IP address. */
  private static List<Point> points(Resolved resolved, int ownPort) {
    List<Point> points = new ArrayList<>();
    for (ResolvedTarget target : resolved.getAddresses()) {
      int port = target.getPort().map(Integer.class::cast).orElse(ownPort);
      points.add(new Point(target.host(), port));
      target.getAddress().ifPresent(ip -> points.add(new Point(ip.getHostAddress(), port)));
    }
    return points;
  }
}

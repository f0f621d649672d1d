package org.raftactors.cluster.internal.map.discovery;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.discovery.Discovery;
import org.apache.pekko.discovery.Lookup;
import org.apache.pekko.discovery.ServiceDiscovery;
import scala.Option;
import scala.concurrent.Future;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.FutureConverters;

/** A method of Pekko Discovery whose answers a test sets. It fails until then. */
public final class ScriptedDiscovery extends ServiceDiscovery {

  public static final String SETTINGS =
      """
      raft-actors.discovery.service-name = "_remoting._tcp.shop.test"
      pekko.discovery.method = scripted
      pekko.discovery.scripted.class = org.raftactors.cluster.internal.map.discovery.ScriptedDiscovery
      """;

  public final List<Lookup> lookups = new CopyOnWriteArrayList<>();
  volatile Supplier<CompletableFuture<List<ResolvedTarget>>> script =
      () -> CompletableFuture.failedFuture(new IllegalStateException("the registry is down"));

  public static ScriptedDiscovery of(ActorSystem<?> system) {
    return (ScriptedDiscovery) Discovery.get(system).discovery();
  }

  /** Answers with these addresses from now on, each as {@code [id@]host:port}. */
  public void answer(List<String> addresses) {
    script =
        () ->
            CompletableFuture.completedFuture(
                addresses.stream().map(ScriptedDiscovery::target).toList());
  }

  private static ResolvedTarget target(String address) {
    int colon = address.lastIndexOf(':');
    return new ResolvedTarget(
        address.substring(address.indexOf('@') + 1, colon),
        Option.apply(Integer.valueOf(address.substring(colon + 1))),
        Option.empty());
  }

  @Override
  public Future<Resolved> lookup(Lookup lookup, FiniteDuration timeout) {
    var present = script;
    lookups.add(lookup);
    return FutureConverters.asScala(
        present
            .get()
            .thenApply(
                targets ->
                    new Resolved(
                        lookup.serviceName(), CollectionConverters.asScala(targets).toList())));
  }
}

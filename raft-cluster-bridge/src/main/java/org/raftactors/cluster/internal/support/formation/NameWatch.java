package org.raftactors.cluster.internal.support.formation;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.raftactors.cluster.internal.support.settings.RosterNode;
import org.raftactors.internal.support.monitoring.LastingProblems;
import org.raftactors.internal.support.monitoring.LastingProblems.Kind;
import org.raftactors.internal.support.monitoring.LastingProblems.Problem;
import org.raftactors.internal.support.pekko.OwnActors;
import org.slf4j.Logger;

/** Reports the host names of nodes that do not resolve. Nothing of it is durable. */
public final class NameWatch extends AbstractBehavior<NameWatch.Command> {

  /** Messages that it sends to itself. */
  public sealed interface Command {}

  private record Tick() implements Command {}

  private record Resolved(String host, boolean resolves) implements Command {}

  /** Most lookups end in the JVM's cache, whose time limit decides when a change is seen. */
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private static final Pattern LITERAL = Pattern.compile("[0-9.]+|\\[.*]");

  private final Supplier<List<RosterNode>> nodes;
  private final Executor blocking;
  private final Set<String> underWay = new HashSet<>();
  private final Set<String> unresolved = ConcurrentHashMap.newKeySet();

  private NameWatch(ActorContext<Command> context, Supplier<List<RosterNode>> nodes) {
    super(context);
    context.setLoggerName(NameWatch.class);
    this.nodes = nodes;
    this.blocking = OwnActors.blocking(context.getSystem());
    LastingProblems.get(context.getSystem()).watch(this, this::problems);
  }

  private List<Problem> problems() {
    return unresolved.stream()
        .map(
            host ->
                Problem.of(
                    Kind.HOST_UNRESOLVED,
                    "cannot resolve the host %s, so it opens no new connection to it"
                        .formatted(host),
                    "Check the name server, and the spelling of the name. The name of a pod or a"
                        + " container may resolve only while it runs."))
        .toList();
  }

  /** The behavior, for whichever nodes there are at each moment. */
  public static Behavior<Command> create(Supplier<List<RosterNode>> nodes) {
    return Behaviors.withTimers(
        timers -> {
          timers.startTimerWithFixedDelay(new Tick(), Duration.ZERO, INTERVAL);
          return Behaviors.setup(context -> new NameWatch(context, nodes));
        });
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Tick.class, tick -> onTick())
        .onMessage(Resolved.class, this::onResolved)
        .onSignal(PostStop.class, stop -> onStop())
        .build();
  }

  private Behavior<Command> onStop() {
    LastingProblems.get(getContext().getSystem()).end(this);
    return this;
  }

  private Behavior<Command> onTick() {
    Set<String> hosts = nodes.get().stream().map(RosterNode::host).collect(Collectors.toSet());
    unresolved.retainAll(hosts);
    ActorRef<Command> self = getContext().getSelf();
    for (String host : hosts) {
      if (!LITERAL.matcher(host).matches() && underWay.add(host)) {
        blocking.execute(() -> self.tell(new Resolved(host, resolves(host))));
      }
    }
    return this;
  }

  private static boolean resolves(String host) {
    try {
      return InetAddress.getAllByName(host).length > 0;
    } catch (UnknownHostException e) {
      return false;
    }
  }

  private Behavior<Command> onResolved(Resolved result) {
    String host = result.host();
    Logger log = getContext().getLog();
    underWay.remove(host);
    if (!result.resolves() && unresolved.add(host)) {
      log.warn("host {} does not resolve: no new connection reaches it until it does", host);
    } else if (result.resolves() && unresolved.remove(host)) {
      log.info("host {} resolves again", host);
    }
    return this;
  }
}

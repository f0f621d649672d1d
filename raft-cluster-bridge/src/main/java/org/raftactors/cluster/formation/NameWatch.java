package org.raftactors.cluster.formation;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.raftactors.cluster.pekko.ConnectionReset;
import org.raftactors.cluster.settings.RosterNode;
import org.raftactors.monitoring.LastingProblems;
import org.raftactors.monitoring.LastingProblems.Kind;
import org.raftactors.monitoring.LastingProblems.Problem;
import org.slf4j.Logger;

/**
 * Watches the addresses behind the host names of the nodes, and resets remoting's connections to a
 * name that has moved. A machine that dies closes no connection, and remoting would go on writing
 * to the old address until TCP gives up, after a quarter of an hour. Nothing of it is durable.
 */
public final class NameWatch extends AbstractBehavior<NameWatch.Command> {

  /** Messages that it sends to itself. */
  public sealed interface Command {}

  private record Tick() implements Command {}

  /** Result of a lookup; without addresses if the name does not resolve. */
  private record Resolved(String host, Set<String> addresses) implements Command {}

  /** Most lookups end in the JVM's cache, whose time limit decides when a change is seen. */
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private static final Pattern LITERAL = Pattern.compile("[0-9.]+|\\[.*]");

  private final Supplier<List<RosterNode>> nodes;
  private final Executor blocking;
  private final Map<String, Set<String>> known = new HashMap<>();
  private final Set<String> underWay = new HashSet<>();
  private final Set<String> unresolved = ConcurrentHashMap.newKeySet();

  private NameWatch(ActorContext<Command> context, Supplier<List<RosterNode>> nodes) {
    super(context);
    context.setLoggerName(NameWatch.class);
    this.nodes = nodes;
    this.blocking = context.getSystem().dispatchers().lookup(DispatcherSelector.blocking());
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
    known.keySet().retainAll(hosts);
    unresolved.retainAll(hosts);
    ActorRef<Command> self = getContext().getSelf();
    for (String host : hosts) {
      if (!LITERAL.matcher(host).matches() && underWay.add(host)) {
        blocking.execute(() -> self.tell(new Resolved(host, lookUp(host))));
      }
    }
    return this;
  }

  private static Set<String> lookUp(String host) {
    try {
      return Stream.of(InetAddress.getAllByName(host))
          .map(InetAddress::getHostAddress)
          .collect(Collectors.toSet());
    } catch (UnknownHostException e) {
      return Set.of();
    }
  }

  /** A name that stops resolving keeps its connections: the name server may be all that is down. */
  private Behavior<Command> onResolved(Resolved result) {
    String host = result.host();
    Logger log = getContext().getLog();
    underWay.remove(host);
    if (result.addresses().isEmpty()) {
      if (unresolved.add(host)) {
        log.warn("host {} does not resolve: no new connection reaches it until it does", host);
      }
      return this;
    }
    boolean isBack = unresolved.remove(host);
    Set<String> before = known.put(host, result.addresses());
    if (before != null && !result.addresses().containsAll(before)) {
      log.info(
          "host {} has moved from {} to {}: connecting again", host, before, result.addresses());
      nodes.get().stream()
          .filter(node -> node.host().equals(host))
          .forEach(
              node -> getContext().spawnAnonymous(ConnectionReset.of(node.host(), node.port())));
    } else if (isBack) {
      log.info("host {} resolves to {}", host, result.addresses());
    }
    return this;
  }
}

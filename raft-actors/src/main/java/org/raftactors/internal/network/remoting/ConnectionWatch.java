package org.raftactors.internal.network.remoting;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.network.remoting.WatchedAddress.Lane;
import org.raftactors.internal.support.pekko.ArterySockets;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.pekko.RemoteRefs;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.RemotingSockets;
import org.raftactors.internal.support.process.RemotingSockets.Socket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;

/**
 * Resets remoting's connections to an actor system that has fallen silent. Remoting itself leaves
 * that to TCP, which retries ever more rarely, and gives up only after a quarter of an hour. So a
 * connection would stay dead long after a cut has ended, a firewall has forgotten it, or its host
 * name has moved. One for an actor system; thread-safe. Nothing is durable.
 *
 * <p>Only addresses that this library sends to are watched. They get a <b>ping</b> about once a
 * second, which is Pekko's {@code Identify}. Every actor system answers that, whatever its release
 * and the state of its replicas. Each side sends on connections of its own, so each side watches.
 *
 * <p>A reset loses the messages in a connection, including those of the application. So it comes
 * only after 20 s without an answer, or after twice the pause that Pekko's failure detectors accept
 * if that is longer. A pause of this process counts as part of a silence that began before it, but
 * not of its last 6 s. If a node {@linkplain #ownActorSystem owns the actor system}, it comes after
 * 2.5 s, and after up to 6.5 s if silences recur. An attempt to connect is then ended after 1.5 s,
 * since TCP repeats it ever more rarely, too. {@link WatchedAddress} has the rule, and the times
 * below 6 s grow with a longer election timeout.
 *
 * <p>On a narrow link, pings and their answers wait behind large messages. So <b>marks</b> travel
 * between such messages, and show both sides that bytes still arrive. A mark is an {@code
 * ActorIdentity} that names the other side's address. The sender asks for one, and sends one
 * unasked. No connection is reset while marks arrive, or while a full socket still drains. While
 * there is {@link Congestion}, an owner waits as long as any other process.
 */
public final class ConnectionWatch implements Extension {

  private static final class Id extends ExtensionId<ConnectionWatch> {
    @Override
    public ConnectionWatch createExtension(ActorSystem<?> system) {
      return new ConnectionWatch(system);
    }
  }

  private enum Tick {
    INSTANCE
  }

  private record Ping(Address address, Lane lane) {

    /** Artery chooses the control connection by this path. No actor needs to be there. */
    String path() {
      return address + (lane == Lane.CONTROL ? "/system/remote-watcher" : "/system");
    }
  }

  private static final Id ID = new Id();
  private static final Logger logger = LoggerFactory.getLogger(ConnectionWatch.class);

  private static final String RESTART = "pekko.remote.artery.advanced.outbound-restart-backoff";
  private static final Duration SHORTEST_TICK = Duration.ofMillis(500);
  private static final Duration LONGEST_TICK = Duration.ofSeconds(5);
  private static final Duration LEAST_SILENCE_IF_SHARED = Duration.ofSeconds(20);
  private static final String NAME = "raft-connection-watch";
  private static final int COUNTED_FROM_BYTES = 4 << 10;
  private static final int ATTEMPT_TICKS = 3;
  private static final int CHECK_INCOMING_EVERY = 60;

  private final ActorSystem<?> system;
  private final ProcessEnvironment process;
  private final RemotingSockets sockets;
  private final Congestion congestion;
  private final boolean isOn;
  private final Duration tick;
  private final long attemptTicks;
  private final long ticksIfShared;
  private final Map<Address, WatchedAddress> watched = new ConcurrentHashMap<>();
  private final ActorRef<Object> watcher;
  private volatile boolean isOwned;

  // Only the actor uses the following three.

  /** By their paths, which the answers repeat together with the time of sending. */
  private final Map<String, Ping> unanswered = new HashMap<>();

  private long ticks;
  private long tickedAt;

  private ConnectionWatch(ActorSystem<?> system) {
    this.system = system;
    this.process = ProcessEnvironment.of(system);
    this.tickedAt = process.nanoTime();
    this.sockets = process.shared(RemotingSockets.class, ArterySockets::new);
    this.congestion = Congestion.of(process);
    this.isOn = sockets.areUsedBy(system);
    Config config = system.settings().config();
    this.tick = isOn ? tickOf(config) : SHORTEST_TICK;
    // Artery doubles its pause after a failure that comes sooner than that pause.
    this.attemptTicks =
        isOn ? Math.max(ATTEMPT_TICKS, config.getDuration(RESTART).dividedBy(tick) + 1) : 0;
    this.ticksIfShared = silenceIfShared(config).dividedBy(tick);
    Behavior<Object> behavior =
        Behaviors.supervise(Behaviors.withTimers(this::watching))
            .onFailure(SupervisorStrategy.resume());
    this.watcher =
        isOn ? system.systemActorOf(behavior, NAME, OwnActors.PROPS) : system.ignoreRef();
  }

  private static Duration silenceIfShared(Config config) {
    return Stream.of("pekko.cluster.failure-detector", "pekko.remote.watch-failure-detector")
        .map(detector -> detector + ".acceptable-heartbeat-pause")
        .filter(config::hasPath)
        .map(pause -> config.getDuration(pause).multipliedBy(2))
        .reduce(LEAST_SILENCE_IF_SHARED, BinaryOperator.maxBy(Duration::compareTo));
  }

  private static Duration tickOf(Config config) {
    Duration half = config.getDuration("raft-actors.partition.election-timeout-min").dividedBy(2);
    return Collections.min(List.of(LONGEST_TICK, Collections.max(List.of(SHORTEST_TICK, half))));
  }

  /** Returns the watch of an actor system. It does nothing without remoting over TCP. */
  public static ConnectionWatch get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Says that the connections serve only the nodes, so that a reset harms no application. */
  public void ownActorSystem() {
    isOwned = true;
  }

  /** Sends a mark if one is due before a message of this size. */
  public void sends(ActorRef<?> receiver, long bytes) {
    if (bytes < COUNTED_FROM_BYTES || !RemoteRefs.isRemote(receiver)) {
      return;
    }
    Address address = receiver.path().address();
    WatchedAddress state = watched.get(address);
    if (state != null && state.isMarkDue(bytes)) {
      tell(address + "/system", new Identify(address.toString()), watcher);
      var mark = new ActorIdentity(system.address().toString(), Option.empty());
      tell(address + "/system/" + NAME, mark, watcher);
    }
  }

  /** Watches the connections to an actor for the next 30 s. Cheap enough for each message. */
  public void uses(ActorRef<?> receiver) {
    if (!isOn) {
      return;
    }
    Address address = receiver.path().address();
    if (address.hasGlobalScope()) {
      WatchedAddress known = watched.get(address);
      if (known == null) {
        watched.putIfAbsent(address, new WatchedAddress(tick, attemptTicks));
      } else {
        known.use();
      }
    }
  }

  /** The same for whoever has sent a request, which is mostly an ask of this actor system. */
  public void answers(@Nullable ActorRef<?> asker) {
    if (asker != null && RemoteRefs.isRemote(asker)) {
      uses(asker);
    }
  }

  /** Each tick sets the next one, so that ticks do not pile up while the actor cannot run. */
  private Behavior<Object> watching(TimerScheduler<Object> timers) {
    timers.startSingleTimer(Tick.INSTANCE, tick);
    return Behaviors.receive(
        (context, message) -> {
          if (message instanceof ActorIdentity answer) {
            onAnswer(answer);
          } else if (message instanceof Tick) {
            timers.startSingleTimer(Tick.INSTANCE, tick);
            onTick(context.getSelf());
          }
          return Behaviors.same();
        });
  }

  private void onAnswer(ActorIdentity answer) {
    String[] id = String.valueOf(answer.correlationId()).split(" ", 2);
    Ping ping = id.length == 2 ? unanswered.remove(id[0]) : null;
    WatchedAddress state = ping == null ? null : watched.get(ping.address());
    if (ping != null && state != null) {
      congestion.answered(ping.address().host().get(), process.nanoTime() - Long.parseLong(id[1]));
      int resets = state.resets();
      state.answered(ping.lane());
      if (state.resets() < resets) {
        logger.info("{} answers again", ping.address());
      }
    } else {
      watched.entrySet().stream()
          .filter(each -> each.getKey().toString().equals(id[0]))
          .forEach(each -> each.getValue().marked());
    }
  }

  private void onTick(ActorRef<Object> self) {
    long now = process.nanoTime();
    long missedTicks = (now - tickedAt) / tick.toNanos() - 1;
    tickedAt = now;
    Set<Address> silent =
        watched.entrySet().stream()
            .filter(each -> each.getValue().awaitsAnswer())
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet());
    Map<Address, List<Socket>> found = silent.isEmpty() ? Map.of() : sockets.find(system, silent);
    watched.forEach(
        (address, state) -> {
          int resets = state.resets();
          long leastTicks =
              isOwned && !congestion.affects(address.host().get()) ? 0 : ticksIfShared;
          state.paused(missedTicks, leastTicks);
          List<Lane> lanes = state.tick(found.getOrDefault(address, List.of()), leastTicks);
          if (resets == 0 && state.resets() > 0) {
            logger.info("{} does not answer, so remoting's connections to it are reset", address);
          }
          if (state.isForgotten()) {
            watched.remove(address);
          } else {
            lanes.forEach(lane -> send(new Ping(address, lane), self));
          }
        });
    unanswered.values().removeIf(ping -> !watched.containsKey(ping.address()));
    if (++ticks % CHECK_INCOMING_EVERY == 0 && isOwned) {
      sockets.checkIncoming(system);
    }
  }

  private void send(Ping ping, ActorRef<Object> self) {
    String path = ping.path();
    unanswered.put(path, ping);
    tell(path, new Identify(path + " " + process.nanoTime()), self);
  }

  /** A selection would be dropped in untrusted mode, and would pierce a quarantine. */
  private void tell(String path, Object message, ActorRef<Object> self) {
    Adapter.toClassic(ActorRefResolver.get(system).resolveActorRef(path))
        .tell(message, Adapter.toClassic(self));
  }
}

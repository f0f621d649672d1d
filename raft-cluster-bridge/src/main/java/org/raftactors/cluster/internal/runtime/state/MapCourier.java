package org.raftactors.cluster.internal.runtime.state;

import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.SystemMachine;
import org.raftactors.cluster.internal.runtime.state.MapMessage.Part;
import org.raftactors.cluster.internal.runtime.state.MapMessage.Request;
import org.raftactors.internal.core.step.StepBound;

/**
 * Fetches the map for this node's clients while its replica of the system partition lags, and hands
 * the node's own map to other nodes and to clients without a replica. Only committed maps travel.
 * They route requests, and let replicas go on that have run here before. Nothing is durable.
 */
public final class MapCourier extends AbstractBehavior<MapCourier.Command> {

  /** Below the node's actor. */
  public static final String NAME = "maps";

  /** Fits the smallest frame of remoting. */
  static final StepBound PART_BYTES = new StepBound("bytes in a part of a map", 16 * 1024, 512);

  /** Repetitions of one request, after which another node is asked. */
  private static final int MOST_REPETITIONS = 6;

  /** Versions that stay on offer, so that a quick client does not end a slow client's transfer. */
  private static final int MOST_OFFERS = 3;

  /** Messages that the courier understands. */
  public interface Command {}

  /** Asks a node for its map, or repeats the last request of a transfer that is under way. */
  public record Fetch(MappedNode from) implements Command {}

  /** Tells the clients without a replica that this node has begun to stop. */
  public record AnnounceStop() implements Command {}

  /** Tells a client before its next probe that the link with its answers stalls or has broken. */
  record Reintroduce(ActorRef<MapMessage> client) implements Command {}

  private final NodeState state;
  private final Addresses addresses;
  private final ActorRef<MapMessage> self;
  private final MapTransfer transfer;
  private final ClientDesk desk;

  /** The maps that were asked for last, encoded, by version. */
  private final NavigableMap<Long, byte[]> offers = new TreeMap<>();

  private MapCourier(ActorContext<Command> context, NodeState state, Addresses addresses) {
    super(context);
    this.state = state;
    this.addresses = addresses;
    this.self = context.getSelf().narrow();
    this.transfer = new MapTransfer(self, MOST_REPETITIONS);
    this.desk = new ClientDesk(context.getSystem(), state, addresses, context.getSelf());
  }

  public static Behavior<Command> create(NodeState state, Addresses addresses) {
    return Behaviors.supervise(
            Behaviors.<Command>setup(context -> new MapCourier(context, state, addresses)))
        .onFailure(SupervisorStrategy.restart());
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Fetch.class, this::onFetch)
        .onMessage(Request.class, this::onRequest)
        .onMessage(Part.class, this::onPart)
        .onMessage(MapMessage.Raise.class, raise -> this)
        .onMessage(MapMessage.Load.class, load -> after(() -> desk.count(load)))
        .onMessage(
            Reintroduce.class, it -> after(() -> it.client().tell(desk.introduction(it.client()))))
        .onMessage(AnnounceStop.class, stop -> after(desk::announceStop))
        // The end of a quick stop can overtake that message.
        .onSignal(PostStop.class, stop -> after(desk::announceStop))
        .build();
  }

  private Behavior<Command> after(Runnable action) {
    action.run();
    return this;
  }

  private Behavior<Command> onFetch(Fetch order) {
    long known = state.routingMap().version();
    if (!transfer.tick(state.clusterId(), known)) {
      addresses
          .<Request>service(order.from(), Addresses.NODE + "/" + NAME)
          .tell(new Request(state.clusterId(), known, 0, self));
    }
    return this;
  }

  private Behavior<Command> onRequest(Request request) {
    if (request.cluster().isEmpty()) {
      desk.introduceTo(request.replyTo(), request.link());
    } else if (request.cluster().equals(state.clusterId())) {
      int from = request.offset();
      long version = from == 0 ? offerAfter(request.version()) : request.version();
      byte[] whole = offers.get(version);
      if (whole != null && from >= 0 && from < whole.length) {
        byte[] bytes =
            Arrays.copyOfRange(whole, from, Math.min(whole.length, from + PART_BYTES.get()));
        request.replyTo().tell(new Part(version, from, whole.length, bytes, self));
      }
    }
    return this;
  }

  /**
   * Returns the version to send, or -1 if this node has no newer map. The last offer is used while
   * it is of use to the sender, since encoding a large map takes time.
   */
  private long offerAfter(long known) {
    Map.Entry<Long, byte[]> last = offers.lastEntry();
    if (last != null && last.getKey() > known) {
      return last.getKey();
    }
    ClusterMap newest = state.decided();
    if (newest.version() <= Math.max(-1, known)) {
      return -1;
    }
    offers.put(newest.version(), SystemMachine.STATE.encode(newest));
    if (offers.size() > MOST_OFFERS) {
      offers.pollFirstEntry();
    }
    return newest.version();
  }

  private Behavior<Command> onPart(Part part) {
    if (transfer
        .add(part, state.clusterId(), state.routingMap().version())
        .filter(state::borrow)
        .isPresent()) {
      getContext()
          .getLog()
          .info(
              "this node's replica of the system partition lags: its clients go by version {} of"
                  + " the map, from {}",
              part.version(),
              part.lender().path().address());
    }
    return this;
  }
}

package org.raftactors.cluster.node;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.node.MapMessage.Part;
import org.raftactors.cluster.node.MapMessage.Request;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedNode;
import org.raftactors.cluster.system.SystemMachine;

/**
 * Fetches the map from another node while this node's replica of the system partition lags, and
 * hands it to others. Only committed maps travel, so going by one is as safe as applying it.
 * Nothing is durable: after a crash the node goes by older maps first, as after any start.
 */
final class MapCourier extends AbstractBehavior<MapCourier.Command> {

  /** Below the node's actor. */
  static final String NAME = "maps";

  /** Fits the smallest frame of remoting. */
  static final int PART_BYTES = 16 * 1024;

  /** Messages that the courier understands. */
  interface Command {}

  /** Begins a transfer, unless one has advanced since the last such order. */
  record Fetch(MappedNode from) implements Command {}

  private record Transfer(long number, MappedNode from, ByteArrayOutputStream received) {}

  private final NodeState state;
  private final Addresses addresses;
  private @Nullable Transfer transfer;
  private boolean advanced;

  /** The map that was asked for last, encoded. */
  private byte[] offered = new byte[0];

  private long offeredVersion = -1;

  private MapCourier(ActorContext<Command> context, NodeState state, Addresses addresses) {
    super(context);
    this.state = state;
    this.addresses = addresses;
  }

  static Behavior<Command> create(NodeState state, Addresses addresses) {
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
        .build();
  }

  private Behavior<Command> onFetch(Fetch order) {
    if (!advanced) {
      long number = ThreadLocalRandom.current().nextLong();
      transfer = new Transfer(number, order.from(), new ByteArrayOutputStream());
      ask(transfer, state.map().version());
    }
    advanced = false;
    return this;
  }

  private void ask(Transfer open, long version) {
    ActorRef<Request> courier = addresses.service(open.from(), Addresses.NODE + "/" + NAME);
    ActorRef<Part> self = getContext().getSelf().narrow();
    courier.tell(
        new Request(state.clusterId(), open.number(), version, open.received().size(), self));
  }

  private Behavior<Command> onRequest(Request request) {
    if (!request.cluster().equals(state.clusterId())) {
      return this;
    }
    ClusterMap newest = state.decided();
    int from = request.offset();
    if (from == 0 && newest.version() > Math.max(0, Math.max(request.version(), offeredVersion))) {
      offered = SystemMachine.STATE.encode(newest);
      offeredVersion = newest.version();
    }
    boolean isWanted =
        from == 0 ? offeredVersion > request.version() : offeredVersion == request.version();
    if (isWanted && from >= 0 && from < offered.length) {
      byte[] bytes = Arrays.copyOfRange(offered, from, Math.min(offered.length, from + PART_BYTES));
      request
          .replyTo()
          .tell(new Part(request.transfer(), offeredVersion, from, offered.length, bytes));
    }
    return this;
  }

  private Behavior<Command> onPart(Part part) {
    Transfer open = transfer;
    if (open == null
        || part.transfer() != open.number()
        || part.offset() != open.received().size()) {
      return this;
    }
    open.received().writeBytes(part.bytes());
    advanced = open.received().size() < part.size();
    if (advanced) {
      ask(open, part.version());
    } else {
      transfer = null;
      byte[] whole = open.received().toByteArray();
      adopt(SystemMachine.STATE.decode(whole, 0, whole.length), open.from());
    }
    return this;
  }

  private void adopt(ClusterMap map, MappedNode from) {
    if (state.borrow(map)) {
      getContext()
          .getLog()
          .info(
              "this node's replica of the system partition lags: version {} of the map came from"
                  + " node {}",
              map.version(),
              from.id());
    }
  }
}

package org.raftactors.cluster.state;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.state.MapMessage.Part;
import org.raftactors.cluster.state.MapMessage.Request;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedNode;
import org.raftactors.cluster.system.SystemMachine;

/**
 * Fetches the map for this node's clients while its replica of the system partition lags, and hands
 * the node's own map to others. Only committed maps travel, and only requests are routed by them.
 * Nothing is durable.
 */
public final class MapCourier extends AbstractBehavior<MapCourier.Command> {

  /** Below the node's actor. */
  public static final String NAME = "maps";

  /** Fits the smallest frame of remoting. */
  static final int PART_BYTES = 16 * 1024;

  /** Repetitions of one request, after which another node is asked. */
  private static final int MOST_REPETITIONS = 6;

  /** Messages that the courier understands. */
  public interface Command {}

  /** Asks a node for its map, or repeats the last request of a transfer that is under way. */
  public record Fetch(MappedNode from) implements Command {}

  private record Transfer(ActorRef<Request> lender, long version, ByteArrayOutputStream received) {

    boolean goesOnWith(Part part) {
      return part.lender().equals(lender)
          && part.version() == version
          && part.offset() == received.size();
    }
  }

  private final NodeState state;
  private final Addresses addresses;
  private @Nullable Transfer transfer;
  private int repetitions;

  /** The map that was asked for last, encoded. */
  private byte[] offered = new byte[0];

  private long offeredVersion = -1;

  private MapCourier(ActorContext<Command> context, NodeState state, Addresses addresses) {
    super(context);
    this.state = state;
    this.addresses = addresses;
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
        .build();
  }

  private Behavior<Command> onFetch(Fetch order) {
    Transfer open = transfer;
    if (open != null
        && open.version() > state.routingMap().version()
        && ++repetitions <= MOST_REPETITIONS) {
      askForMore(open);
    } else {
      transfer = null;
      ActorRef<Request> courier = addresses.service(order.from(), Addresses.NODE + "/" + NAME);
      ask(courier, state.routingMap().version(), 0);
    }
    return this;
  }

  private void askForMore(Transfer open) {
    ask(open.lender(), open.version(), open.received().size());
  }

  private void ask(ActorRef<Request> lender, long version, int offset) {
    lender.tell(new Request(state.clusterId(), version, offset, getContext().getSelf().narrow()));
  }

  /** Keeps the offered map while it is of use to the sender: others may be fetching it. */
  private Behavior<Command> onRequest(Request request) {
    if (!request.cluster().equals(state.clusterId())) {
      return this;
    }
    ClusterMap newest = state.decided();
    long known = Math.max(0, request.version());
    int from = request.offset();
    if (from == 0 && offeredVersion <= known && newest.version() > known) {
      offered = SystemMachine.STATE.encode(newest);
      offeredVersion = newest.version();
    }
    boolean isWanted = from == 0 ? offeredVersion > known : offeredVersion == known;
    if (isWanted && from >= 0 && from < offered.length) {
      byte[] bytes = Arrays.copyOfRange(offered, from, Math.min(offered.length, from + PART_BYTES));
      ActorRef<Request> self = getContext().getSelf().narrow();
      request.replyTo().tell(new Part(offeredVersion, from, offered.length, bytes, self));
    }
    return this;
  }

  private Behavior<Command> onPart(Part part) {
    if (transfer == null && part.offset() == 0 && part.version() > state.routingMap().version()) {
      transfer = new Transfer(part.lender(), part.version(), new ByteArrayOutputStream());
    }
    Transfer open = transfer;
    if (open == null || !open.goesOnWith(part)) {
      return this;
    }
    repetitions = 0;
    open.received().writeBytes(part.bytes());
    if (open.received().size() < part.size()) {
      askForMore(open);
    } else {
      transfer = null;
      adopt(open);
    }
    return this;
  }

  private void adopt(Transfer done) {
    byte[] whole = done.received().toByteArray();
    if (state.borrow(SystemMachine.STATE.decode(whole, 0, whole.length))) {
      getContext()
          .getLog()
          .info(
              "this node's replica of the system partition lags: its clients go by version {} of"
                  + " the map, from {}",
              done.version(),
              done.lender().path().address());
    }
  }
}

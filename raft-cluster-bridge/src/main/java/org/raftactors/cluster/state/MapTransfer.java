package org.raftactors.cluster.state;

import java.io.ByteArrayOutputStream;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.state.MapMessage.Part;
import org.raftactors.cluster.state.MapMessage.Request;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.SystemMachine;

/** Collects the parts of one map at a time. It belongs to the actor that receives the parts. */
public final class MapTransfer {

  private record Open(ActorRef<MapMessage> lender, long version, ByteArrayOutputStream received) {

    boolean goesOnWith(Part part) {
      return part.lender().equals(lender)
          && part.version() == version
          && part.offset() == received.size();
    }
  }

  private final ActorRef<MapMessage> self;
  private final int mostRetries;
  private @Nullable Open open;
  private int retries;

  /**
   * Makes a collector without a transfer.
   *
   * @param mostRetries the retries of one request, after which a transfer is given up
   */
  public MapTransfer(ActorRef<MapMessage> self, int mostRetries) {
    this.self = self;
    this.mostRetries = mostRetries;
  }

  /** Tells whether some parts of a map have arrived, and others have not. */
  public boolean isOpen() {
    return open != null;
  }

  /**
   * Retries the last request of the open transfer, or gives the transfer up.
   *
   * @param known the version that the receiver has already
   * @return false if no transfer is open any more
   */
  public boolean retry(String cluster, long known) {
    Open present = open;
    if (present != null && present.version() > known && ++retries <= mostRetries) {
      askForMore(cluster, present);
      return true;
    }
    open = null;
    return false;
  }

  /**
   * Takes a part, and asks for the next part.
   *
   * @param known the version that the receiver has already
   * @return the map, if this was its last part
   */
  public Optional<ClusterMap> add(Part part, String cluster, long known) {
    if (open == null && part.offset() == 0 && part.version() > known) {
      open = new Open(part.lender(), part.version(), new ByteArrayOutputStream());
    }
    Open present = open;
    if (present == null || !present.goesOnWith(part)) {
      return Optional.empty();
    }
    retries = 0;
    present.received().writeBytes(part.bytes());
    if (present.received().size() < part.size()) {
      askForMore(cluster, present);
      return Optional.empty();
    }
    open = null;
    byte[] whole = present.received().toByteArray();
    return Optional.of(SystemMachine.STATE.decode(whole, 0, whole.length));
  }

  private void askForMore(String cluster, Open present) {
    present.lender().tell(new Request(cluster, present.version(), present.received().size(), self));
  }
}

package org.raftactors.cluster.internal.runtime.state;

import java.io.ByteArrayOutputStream;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.SystemMachine;
import org.raftactors.cluster.internal.runtime.state.MapMessage.Part;
import org.raftactors.cluster.internal.runtime.state.MapMessage.Request;

/**
 * Collects the parts of one map at a time. It belongs to the actor that receives the parts, and
 * counts time in that actor's <b>ticks</b>.
 *
 * <p>On a slow link, each needless retry brings another part, which delays all later parts. So the
 * wait for a part follows the time that the last part took. A transfer whose retries are used up is
 * <b>stalled</b>. Another transfer may then replace it, but until that happens a late part counts.
 */
public final class MapTransfer {

  private record Open(ActorRef<MapMessage> lender, long version, ByteArrayOutputStream received) {

    boolean has(Part part) {
      return part.lender().equals(lender) && part.version() == version;
    }
  }

  private static final int LONGEST_WAIT_TICKS = 64;

  private final ActorRef<MapMessage> self;
  private final int mostRetries;
  private @Nullable Open open;
  private long silentTicks;
  private long waitTicks = 1;

  /**
   * Makes a collector without a transfer.
   *
   * @param mostRetries the retries of one request, after which a transfer is stalled
   */
  public MapTransfer(ActorRef<MapMessage> self, int mostRetries) {
    this.self = self;
    this.mostRetries = mostRetries;
  }

  /** Tells whether some parts of a map have arrived, and the others are still expected. */
  public boolean isOpen() {
    return open != null && silentTicks < (mostRetries + 1) * waitTicks;
  }

  /**
   * Lets time pass, and retries the last request if its answer is overdue.
   *
   * @param known the version that the receiver has already
   * @return false if no transfer is open, so that the caller may ask a node for its map
   */
  public boolean tick(String cluster, long known) {
    Open present = open;
    if (present == null || present.version() <= known) {
      open = null;
      return false;
    }
    if (++silentTicks % waitTicks == 0 && isOpen()) {
      askForMore(cluster, present);
    }
    return isOpen();
  }

  /**
   * Takes a part, and asks for the next part.
   *
   * @param known the version that the receiver has already
   * @return the map, if this was its last part
   */
  public Optional<ClusterMap> add(Part part, String cluster, long known) {
    Open present = open;
    boolean wasStalled = !isOpen();
    if (present == null || !present.has(part)) {
      if (isOpen() || part.offset() != 0 || part.version() <= known) {
        return Optional.empty();
      }
      silentTicks = present == null ? 0 : silentTicks;
      present = new Open(part.lender(), part.version(), new ByteArrayOutputStream());
      open = present;
    }
    // A duplicate also shows that the lender answers, and how long a part takes.
    waitTicks = Math.min(LONGEST_WAIT_TICKS, Math.max(silentTicks * 3 / 2 + 1, waitTicks / 2));
    silentTicks = 0;
    if (part.offset() != present.received().size()) {
      if (wasStalled) {
        askForMore(cluster, present); // After a cut, the requests for the next part are lost.
      }
      return Optional.empty();
    }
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

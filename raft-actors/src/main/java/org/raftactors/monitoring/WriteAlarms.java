package org.raftactors.monitoring;

import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.annotation.InternalApi;

/** What the replicas of an actor system have noticed about the writes of their commands. */
@InternalApi
public final class WriteAlarms implements Extension {

  /** The detail of a replica that does not serve, because a majority may yet outvote it. */
  public static final String DISPUTED =
      "its state differs from that of another voter, and no majority has decided which is right";

  private static final class Id extends ExtensionId<WriteAlarms> {
    @Override
    public WriteAlarms createExtension(ActorSystem<?> system) {
      return new WriteAlarms();
    }
  }

  private static final Id ID = new Id();

  private final LongAdder refusedEntries = new LongAdder();
  private final LongAdder failedCommands = new LongAdder();
  private final LongAdder voidEntries = new LongAdder();
  private volatile String lastWriteDifference = "";

  private WriteAlarms() {}

  /** Gives the alarms of an actor system. */
  public static WriteAlarms get(ActorSystem<?> system) {
    return system.registerExtension(ID);
  }

  /** Notes that replicas have computed different writes. */
  public void writesDiffer(String description) {
    lastWriteDifference = description;
  }

  /** {@return the last alarm about replicas that computed different writes; empty without one} */
  public String lastWriteDifference() {
    return lastWriteDifference;
  }

  /** Counts an entry that was refused for a key that its partition does not own. */
  public void refused() {
    refusedEntries.increment();
  }

  /** {@return the number of times that a replica has refused an entry} */
  public long refusedEntries() {
    return refusedEntries.sum();
  }

  /** Counts a command that has thrown at a recording leader. */
  public void commandFailed() {
    failedCommands.increment();
  }

  public long failedCommands() {
    return failedCommands.sum();
  }

  /** Counts a recorded entry that had no effect, because of a wrong forecast in its round. */
  public void voided() {
    voidEntries.increment();
  }

  public long voidEntries() {
    return voidEntries.sum();
  }
}

package org.raftactors.internal.actor.machine.applying;

import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.support.codec.bounded.KeyedCodec;
import org.raftactors.internal.support.monitoring.LogText;

/**
 * A committed command that the codec of this replica cannot read. It must not be skipped, since
 * other replicas may have applied it.
 */
public final class Undecodable extends Exception {

  private static final long serialVersionUID = 1L;

  private final long index;

  Undecodable(ReplicaBlueprint<?, ?, ?> blueprint, LogEntry entry, Throwable cause) {
    super(
        "its codec "
            + KeyedCodec.withoutKeys(blueprint.codecs().command()).getClass().getName()
            + " cannot read the command of "
            + entry.payload().length()
            + " bytes there: "
            + LogText.quote(cause)
            + "; if no version reads it, have the codec turn it into a command without effect, on"
            + " all replicas alike",
        cause);
    this.index = entry.index();
  }

  /** For an exactly-once entry in a format that this release does not know. */
  Undecodable(LogEntry entry) {
    super("a later release of Raft Actors wrote it");
    this.index = entry.index();
  }

  public ShellMessage.MachineBlocked told() {
    return new ShellMessage.MachineBlocked(index, String.valueOf(getMessage()));
  }
}

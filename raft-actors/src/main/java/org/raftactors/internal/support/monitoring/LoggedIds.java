package org.raftactors.internal.support.monitoring;

import java.util.HexFormat;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.once.Envelope;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Id;

/**
 * Names request ids for operators. A replica never gets the text of an id, so the log and the
 * history of a key show the first 16 hexadecimal digits of its hash.
 */
public final class LoggedIds {

  private LoggedIds() {}

  public static String of(Id id) {
    return HexFormat.of().toHexDigits(id.high());
  }

  /** Returns the empty text for a request without an id. */
  public static String of(ExactlyOnceEntry request) {
    return request instanceof ExactlyOnceEntry.Once once ? of(once.id()) : "";
  }

  /** The same for an entry of any kind. */
  public static String of(LogEntry entry) {
    return entry.kind() == EntryKind.HOSTED ? of(Envelope.decode(entry.payload()).entry()) : "";
  }

  /** Returns the words that follow the class of a command in a line of the log. */
  static String suffix(String idHash) {
    return idHash.isEmpty() ? "" : " with id-hash " + idHash;
  }
}

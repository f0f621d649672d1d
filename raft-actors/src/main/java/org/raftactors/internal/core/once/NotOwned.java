package org.raftactors.internal.core.once;

import java.util.HexFormat;

/**
 * The reason why a state machine has refused an entry or a query: it touched a key that the
 * partition does not own. The key is named by its position, because keys are application data.
 *
 * <p>The exactly-once state records it as the outcome {@code ROLLED_BACK} with a result of 16
 * bytes.
 *
 * @param partition the partition that has refused
 * @param position the position of the key
 */
public record NotOwned(long partition, long position) implements Refusal {

  @Override
  public long code() {
    return position;
  }

  /** Returns the text for a rejection or a log line. */
  public String detail() {
    return "The request touches the key at position "
        + HexFormat.of().toHexDigits(position)
        + ", which is not its own key, or which partition "
        + partition
        + " does not own, so it had no effect. Pass only the request's key to DiskState.of,"
        + " unchanged and without a prefix. To change a different key, use Rows.send().";
  }
}

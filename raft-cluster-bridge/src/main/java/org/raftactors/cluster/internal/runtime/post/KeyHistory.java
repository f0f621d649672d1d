package org.raftactors.cluster.internal.runtime.post;

import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.internal.commands.history.HistoryPage;

/**
 * A page of a key's history, with the replica that has given it.
 *
 * @param idHash names the request id that was searched for, or is empty
 */
public record KeyHistory(PartitionId partition, NodeId node, String idHash, HistoryPage page) {

  /** The form of {@link #next}. */
  public static final String TOKEN = "|[1-9][0-9]{0,17}\\.[1-9][0-9]{0,17}(\\.[0-9]{1,9})?";

  /** Returns the token of the next page, or the empty text. A split does not end such pages. */
  public String next() {
    String place = page.place() == Integer.MAX_VALUE ? "" : "." + page.place();
    return page.end() == HistoryPage.End.PAGE ? partition.value() + "." + page.index() + place : "";
  }
}

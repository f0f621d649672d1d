package org.raftactors.examples.embedding;

import java.io.IOException;
import java.nio.file.Path;
import org.raftactors.cluster.NodeData;
import org.raftactors.inspect.ReplicaData;

/** Looks into the past of a desk, in the directory of a stopped node. */
public final class TicketHistory {

  private TicketHistory() {}

  /**
   * Finds the last ticket of a desk as of an index.
   *
   * @param directory of the node
   * @param desk the desk
   * @param index in the log of the desk's partition
   * @return the number of the ticket
   * @throws IOException if the data does not reach there, or is damaged
   */
  public static long lastTicket(Path directory, String desk, long index) throws IOException {
    try (NodeData data = NodeData.open(directory)) {
      ReplicaData replica = data.replica(data.partitionOf(desk));
      try (var state = replica.asOf(index, Tickets.CODECS.command(), partition -> new Tickets())) {
        return state.query(new Tickets.Last(desk));
      }
    }
  }
}

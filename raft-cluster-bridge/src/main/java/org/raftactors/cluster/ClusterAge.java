package org.raftactors.cluster;

import org.apache.pekko.annotation.InternalApi;

/** Tells the library's other modules whether a restore or a recovery is recent. */
@InternalApi
public final class ClusterAge {
  private ClusterAge() {}

  /**
   * Tells whether a cluster that the client's cluster has replaced may still have run at a time.
   *
   * @param client has had an answer from its cluster
   * @param millis a time of the wall clock
   * @return false also if neither a restore nor a recovery has made the cluster
   */
  public static boolean mayHaveBegunAfter(RaftClient<?, ?, ?> client, long millis) {
    return client.plain().logs(false).hold().mayHaveBegunAfter(millis);
  }
}

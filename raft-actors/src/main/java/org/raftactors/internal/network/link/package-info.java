/**
 * Replication links: one TCP connection from actor system to actor system and direction, beside
 * Pekko's remoting, for what replicas say to each other most: appends, their answers, and read
 * indexes. On a node, the loops that run the replicas also read and write the sockets, so a message
 * changes no thread on either side. Whatever has no link goes by remoting; what is lost with a
 * link, replicas send again as they would after any loss.
 *
 * <p>A second connection of the same kind carries the requests of clients and their answers, so
 * that they never queue before a heartbeat.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.network.link;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

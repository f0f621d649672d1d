/**
 * Spreads leaders over the nodes. Not part of the API. The node that leads the system partition
 * collects reports and plans; the two nodes of each transfer check it again. All of it is advice:
 * it ends in ordinary transfers of leadership, and nothing of it is durable.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.balance;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

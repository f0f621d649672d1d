/**
 * Views, which are projections of rows that write into the cluster itself.
 *
 * <p>{@code ViewTable} is the state machine of the library's own named application. Every node can
 * run it, so a deployment that is rolled back leaves its partition working. On each node, a {@code
 * ViewKeeper} for each declared view competes for that view's lease, and the holder runs the
 * projection with a {@code ViewWriter}. {@code ViewCheck} compares a process's function with the
 * stored view. {@code ViewSearch} answers one search, and {@code Views} is the entry to all of
 * this.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.client.views;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

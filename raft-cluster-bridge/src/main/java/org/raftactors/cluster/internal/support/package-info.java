/**
 * The lowest layer of this module, which supplies what a node needs from its machine and from
 * Pekko. It has the node's checked settings ({@code settings}), its files ({@code storage}), the
 * verdict on its disk ({@code disk}), the formation of the Pekko cluster ({@code formation}), what
 * a simulation replaces ({@code environment}), and the uses of Pekko's internals ({@code pekko}).
 *
 * <p>It may use the API, and no other layer of this module.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.support;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

/**
 * The top layer of this module, which works on the data of a stopped replica. It applies log
 * entries outside a replica ({@code replay}), and makes the copies with which a recovered cluster
 * begins ({@code recovery}). It also reads and checks such data ({@code inspect}).
 *
 * <p>It may use all other layers, and the API.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.offline;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

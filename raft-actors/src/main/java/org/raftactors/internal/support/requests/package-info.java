/**
 * The messages that only clients and nodes send to a replica, and their answers. The messages that
 * applications may send are in the API.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.support.requests;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

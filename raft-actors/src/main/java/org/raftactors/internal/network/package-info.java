/** The connections to other replicas and to clients. */
@InternalApi
@NullMarked
package org.raftactors.internal.network;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

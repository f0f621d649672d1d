/**
 * Messages that exceed a frame of remoting, or that cope with a cut or slow network. Shared by
 * replicas and clients; not for applications.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.network.remoting;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

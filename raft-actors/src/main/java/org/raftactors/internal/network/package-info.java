/**
 * The layer that carries messages between processes. Replicas send their frequent messages over the
 * TCP connections of {@code link}, and {@code clientlink} carries small requests of clients over
 * such links. All else goes through Pekko's remoting, where {@code remoting} handles large messages
 * and cut or slow networks.
 *
 * <p>It may use the layers {@code support} and {@code core}, and the API.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.network;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

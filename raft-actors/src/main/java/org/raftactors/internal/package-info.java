/**
 * Not part of the API. The layers are, from the bottom: support, network, commands, actor, offline.
 */
@InternalApi
@NullMarked
package org.raftactors.internal;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

/**
 * The rules by which a client sends hosted entries again without having one applied twice. Pure:
 * the caller finds the leader, keeps the time and carries the copies.
 */
@InternalApi
@NullMarked
package org.raftactors.core.hosted.client;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

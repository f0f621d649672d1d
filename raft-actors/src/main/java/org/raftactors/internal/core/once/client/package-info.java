/**
 * The rules by which a client sends exactly-once entries again without having one applied twice.
 * Pure: the caller finds the leader, keeps the time and carries the copies.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.core.once.client;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

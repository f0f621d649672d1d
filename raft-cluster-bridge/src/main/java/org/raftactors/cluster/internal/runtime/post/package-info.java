/** Carries the messages between keys across partitions, audits their pairs, and repairs them. */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.runtime.post;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

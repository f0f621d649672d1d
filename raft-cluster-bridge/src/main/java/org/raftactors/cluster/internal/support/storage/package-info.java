/** The files of a node: its store, its snapshots, and a restored backup. Not part of the API. */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.support.storage;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

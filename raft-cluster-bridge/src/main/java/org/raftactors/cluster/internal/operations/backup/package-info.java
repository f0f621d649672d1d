/** Backups of the cluster, made and taken over by its nodes. Not part of the API. */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.operations.backup;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

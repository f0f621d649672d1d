/**
 * Backups of the cluster, made and taken over by its nodes. Not part of the API.
 *
 * <p>A node copies a snapshot that it lacks from another node, which is called a <i>loan</i>.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.operations.backup;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

/**
 * The layer that changes, saves and examines a cluster, for operators or of its own accord. It
 * takes requests to change partitions ({@code partitions}), moves replicas ({@code moves}), splits
 * and merges partitions ({@code reshape}), and spreads leaders ({@code balance}). It makes backups
 * ({@code backup}) and restore points ({@code archive}), erases deleted values ({@code purge}), and
 * lists, pauses and cancels calls ({@code calls}). It reports on running nodes ({@code status}),
 * and reads the directory of a stopped node ({@code inspect}). It makes the survivors of a lost
 * majority a cluster again ({@code recovery}).
 *
 * <p>It may use the layers {@code runtime}, {@code client}, {@code map} and {@code support}, and
 * the API.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.operations;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

/**
 * The layer that carries out what commands do, and saves their results. It applies committed
 * requests ({@code apply}), records their changes ({@code recording}), delivers messages between
 * keys ({@code post}), and calls other systems ({@code calls}). It reads commands for streams
 * ({@code stream}) and for operators ({@code history}). It also has a replica's part of splits and
 * merges ({@code reshape}), and of the log archive ({@code archive}). It takes and transfers
 * snapshots ({@code snapshot}), and has the files of backups ({@code backup}).
 *
 * <p>It may use the layers {@code network}, {@code support} and {@code core}, and the API.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.commands;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

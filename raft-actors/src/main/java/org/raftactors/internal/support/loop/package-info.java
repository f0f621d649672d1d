/**
 * Threads that read sockets, run mailboxes and write sockets in rounds. A message then needs no
 * change of thread between its link and its replica, and the messages of a round share one write.
 *
 * <h2>Busy and quiet partitions</h2>
 *
 * <p>A busy partition cannot starve a quiet one. Each shared queue serves in the order of arrival,
 * and a partition joins its end again after a turn of bounded size. These bounds hold for both
 * forms of the log, and the sizes are the defaults.
 *
 * <ul>
 *   <li>A quiet partition's write to the log waits at most for the batch under way, and one write
 *       of each other replica; later writes may fill up its own batch. The size of that turn is 1
 *       MiB ({@code max-write-bytes}) or one entry, in batches of 8 MiB ({@code max-batch-bytes}).
 *   <li>A quiet partition's read of the log waits at most for the same as a write, and then for one
 *       chunk of each other read before each of its own chunks. The size of that turn is 1 MiB or
 *       1,000 events ({@code read-chunk-bytes}, {@code read-chunk-records}).
 *   <li>A quiet partition's replica or state machine on a loop waits at most for one turn of each
 *       other mailbox in its queue. The size of that turn is 64 messages (the dispatcher's {@code
 *       throughput}).
 * </ul>
 *
 * <p>These bounds count turns and not time, so a slow disk delays all partitions of its node. One
 * message to a recording state machine can be a round of commands. That round begins no further
 * command after 20 ms, or after up to 200 ms while its requests wait that long between rounds.
 *
 * <h2>Rounds and threads</h2>
 *
 * <p>A round runs mailboxes for up to a millisecond, or for up to ten milliseconds while many
 * replicas wait for their turn. A loop leaves the sync to the store's thread if many tasks wait, or
 * if batches are large or slow ({@code LoopWrites}). Without work, it sleeps in its selector. A
 * mailbox runs on the loop that wakes it, and a loop with a backlog shares it with the sleeping
 * loops.
 *
 * <p>If a mailbox, a socket or a sync hangs, the watcher of {@code LoopPool} gives the loop to a
 * new thread within about 100 ms. State machines wait in a queue of their own, which leaves half of
 * a loop's time to the replicas. Slow state machines run on a pool instead ({@code SlowTasks}), and
 * replicas never do. TLS handshakes, name lookups, snapshots and the callbacks of clients have
 * other threads.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.support.loop;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

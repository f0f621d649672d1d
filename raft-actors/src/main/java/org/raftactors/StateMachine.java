package org.raftactors;

import java.io.IOException;

/**
 * The application's deterministic state machine: one instance for each replica, driven by the
 * partition's log. The same commands in the same order must lead to the same state and the same
 * results on every replica: no clock (use {@link ApplyContext#timestamp()}), no randomness (use
 * {@link ApplyContext#random()}), no iteration over hashed collections that reaches a result, no
 * I/O.
 *
 * <p>All methods are called by one thread at a time, with a happens-before edge between the calls:
 * a slow query holds up the commands behind it. A method that throws, other than {@link #query},
 * {@link #snapshot} and {@link #close}, stops the replica: it answers nothing more, keeps its
 * files, and is not started again by itself. So a command that cannot be obeyed is answered with a
 * result that says so, on every replica. The one exception that refuses a command and lets the
 * replica go on is {@link KeyNotOwnedException}.
 *
 * <p>A {@link StorageFailure} does not stop the replica for good. The replica starts again with a
 * new instance instead.
 *
 * <p>Nothing interrupts a call that hangs. The replica then goes no further, and if it is started
 * again, its next instance is made only when the call has returned.
 *
 * <p>From time to time the state is written down as a snapshot, which replaces the log before it: a
 * restart begins with it, and a replica that is new or was away for long receives it. A command
 * that is applied while a snapshot is being taken or written waits only for {@link #snapshot}.
 *
 * <p>An application writes {@link #apply}, {@link #query}, {@link #snapshot} and {@link #restore}.
 * The methods for splitting and merging, and for storage of its own, are optional. The last five
 * methods are hooks for storage adapters, such as the adapter that runs a {@code DiskMachine}.
 * Sessions, request ids, tickets and timers need no code: the library stores their records beside
 * the state, also in snapshots, and passes each command to {@code apply} once.
 *
 * <p>A command must touch only the state of its key. The library cannot see which keys a command
 * changes, but {@link ApplyContext#owns} lets a state machine refuse a key of another partition.
 *
 * <h2>Slow calls</h2>
 *
 * <p>If a call takes longer than {@code apply-stall-timeout}, the replica rejects requests and
 * hands over its leadership, but still votes and stores the log. A blocked call delays the node's
 * other partitions by about half a second at most, because other threads then take over their work.
 * Give a state machine that blocks regularly a dispatcher with {@code
 * raft-actors.partition.state-machine-dispatcher}.
 *
 * <h2>Kinds of exceptions</h2>
 *
 * <p>The consequence of an exception is the same for unchecked exceptions, for checked exceptions
 * from Kotlin or Scala, and for errors such as {@link AssertionError}, {@link LinkageError} and
 * {@link StackOverflowError}. Only a failure of the JVM, such as {@link OutOfMemoryError}, is
 * different, because Pekko may then end the process. The status of a stopped replica names the call
 * that has thrown. If a new instance throws from {@link #durableIndex}, {@link #isRebuildable},
 * {@link #isDivisible} or {@link #supportsAtomicBatches}, the replica reports that it cannot create
 * its state machine.
 *
 * <h2>Wrappers</h2>
 *
 * <p>A wrapper around a state machine must delegate all methods, including those with defaults, and
 * must unwrap the argument of both {@code merge} methods. A wrapper that replaces the {@link
 * ApplyContext} must delegate all its methods, including {@link ApplyContext#sender}.
 *
 * <h2>Storage of its own</h2>
 *
 * <p>A state machine can keep its state in an embedded database. Give each replica a separate
 * database. Store the index of the last applied entry <b>in the same transaction</b> as the state,
 * and return that index from {@code durableIndex()}. After a restart, the library applies only the
 * later entries. Never return an index whose changes are not durable. Commit in {@code endBatch},
 * so that many commands share one disk sync.
 *
 * <p>You still write snapshots, for example from a read transaction. Keep their files, because they
 * also hold the records of sessions, request ids, tickets and timers. {@code restore()} must switch
 * to the new state atomically and durably, as its last step. Release the database in {@code
 * close()}.
 *
 * <p>Throw a {@code StorageFailure} for a fault of this node's storage, such as a full disk. Never
 * turn such a fault into a result, since this replica would then differ from the others.
 *
 * <p><b>Implement {@code StateMachineFactory.discard}.</b> Otherwise a replica's storage stays on
 * the disk after a move, merge or removal. If the partition later returns to that node, which
 * balancing can cause by itself, the new replica fails because the old storage is ahead of its
 * empty log. Test the class with {@code StateMachineSimulation.withStorage}. Delete the storage of
 * a removed named application yourself.
 *
 * <h2>Deploying changes</h2>
 *
 * <p>Never change the effect of an existing command, because old and new replicas would differ, and
 * a restart would apply old commands with the new meaning. Commands must stay readable and keep
 * their effects for the log archive's {@code keep} plus {@code base-every}. Only a new command may
 * fill or empty a field of the state. Never use a {@code JacksonMigration} for the commands that an
 * outbox sends. Refuse null in a command's constructor from the first release on. A later check
 * belongs in {@code apply}, because the constructor also decodes old commands.
 *
 * <p>No replica can refuse a committed command. So it lets Jackson convert a changed type, and
 * loses a {@code READ_ONLY} field or one that {@code ignoreUnknown} skips. An empty {@code
 * Optional} that no constructor takes arrives as null, unless its field has an initial value. If
 * you change to the default codecs, keep the old codec of a class with a {@code Set}, or with a
 * getter such as {@code isBlocked()} for a component, because the defaults read these differently.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
public interface StateMachine<C, Q, R> {

  /**
   * Applies a committed command. Called in log order, exactly once in the life of a state.
   *
   * @param context position and time of the command in the log; valid during the call only
   * @param command the decoded command
   * @return the result, which goes to the proposer if it waits at this replica; null only if the
   *     result codec knows null. What that codec refuses is lost to the proposer, who gets {@link
   *     UnknownReason#RESULT_LOST}
   */
  R apply(ApplyContext context, C command);

  /**
   * Answers a query from the applied state, which it must not change. If this throws, the read is
   * rejected as {@link RejectReason#UNAVAILABLE}, and the replica goes on.
   *
   * @param query the decoded query
   * @return the answer; null only if the result codec knows null
   */
  R query(Q query);

  /**
   * Takes a view of the state as it is now, which another thread then writes down while this state
   * machine goes on. Commands and queries wait for this method, so it should take well below a
   * millisecond, whatever the size of the state:
   *
   * <ul>
   *   <li>A small state is copied, or turned into bytes with {@link SnapshotView#of}.
   *   <li>A state in immutable (persistent) collections is handed over as it is: take the
   *       reference.
   *   <li>A large state in a {@link FrozenMap} is frozen until {@link SnapshotView#close}.
   *   <li>A state in storage of its own uses what that storage offers, such as a checkpoint or a
   *       read transaction.
   * </ul>
   *
   * <p>Copying a large state here, or guarding it with a lock that the writing thread holds, stops
   * the partition for as long.
   *
   * <p>A state machine that is never to have snapshots throws {@link
   * UnsupportedOperationException}: its log then grows for ever, is applied from its beginning
   * after each restart, and no replica can be added once that is too long. If this throws anything
   * else, the attempt is reported as failed and made again later; the replica goes on.
   *
   * <p>Doing without snapshots suits only tests, and state machines that have storage of their own
   * on every replica. Equal states need not produce equal bytes.
   *
   * @return the view; no other is taken before it is closed
   */
  SnapshotView snapshot();

  /**
   * Takes over a state instead of its own. Called on an instance that has applied nothing yet, at
   * the start of a replica or when it has got a snapshot from its leader; then commands follow,
   * from {@link SnapshotReader#index()} on. It may take as long as it needs and block: it runs on a
   * thread for that, while nothing else is called.
   *
   * <p>If the stream throws, the snapshot is damaged: the exception must come out of this method,
   * the instance is thrown away, and a fresh one gets an older snapshot. So a state machine with
   * storage of its own must make the new state valid as the last step, at once and durably, and
   * answer {@link #durableIndex()} with the snapshot's index only after that; a half restored state
   * counts as 0. The stream also throws as soon as the replica has ended meanwhile.
   *
   * <p>Any other exception stops the replica. With storage of its own, this method is called only
   * when the storage is too old to continue from:
   *
   * <ul>
   *   <li>The log no longer has the entries that follow {@link #durableIndex()}.
   *   <li>The library cannot rebuild its records of sessions, request ids, tickets and timers as of
   *       that index. To rebuild them, it starts from an intact snapshot at or before that index.
   *       Without such a snapshot, it can start only from empty records. That is not possible if
   *       the deleted log entries may have included such requests, a split or a merge.
   *   <li>The library would have to replay a split, merge or seal to rebuild or update its records,
   *       and a snapshot that is newer than the storage already includes that change. The library
   *       restores the snapshot instead, because the data that it needs to replay a merge may have
   *       been deleted.
   * </ul>
   *
   * @param in the state
   * @throws IOException as the stream threw it
   */
  void restore(SnapshotReader in) throws IOException;

  /**
   * Lets go what this instance holds: a database, files, memory outside the heap. Called once for
   * each instance that the {@link StateMachineFactory} or {@link #split} made, after everything
   * else: the last call has returned, and the last view is closed. The factory is asked for the
   * next instance of the replica only after this has returned, also if the replica has crashed, or
   * its node is stopped and started again within one process. Not called if the process is killed.
   *
   * <p>Runs on the thread of whatever was last: that of the state machine, or one that may block.
   * The actor system may wait for it with its termination, but gives up on the state machine's
   * thread after 30 s or more.
   *
   * <p>Two instances of a replica therefore never have its storage open at once, even if the
   * replica crashed during {@link #restore}. Until this method has returned, the restarted replica
   * is {@code RESTORING}: it votes and stores the log, but serves no requests, and the detail of
   * its status says what it is waiting for. With storage of its own, this method must not flush the
   * changes of a split or merge that {@link #endBatch(long)} has not ended.
   *
   * @throws Exception is logged, and changes nothing
   */
  default void close() throws Exception {}

  // Splitting and merging.

  /**
   * Tells whether the partition may be split and merged. That needs snapshots, {@link #split} and
   * {@link #merge}, and a state of which each part belongs to the key that its commands name.
   *
   * <p>A replica whose state machine is not divisible waits at a split or merge until a divisible
   * version is deployed.
   *
   * @return false by default; the same for all instances. True counts only if both methods are
   *     overridden
   */
  default boolean isDivisible() {
    return false;
  }

  /**
   * Removes the keys of a range, and returns them as the state of a new partition. Called at the
   * same place of the log on every replica, while no view is open, and again when the log is
   * replayed. {@link #endBatch} follows. Commands and queries wait for it.
   *
   * <p>The result shares nothing mutable with this instance. It is written as a snapshot, and then
   * serves the new partition or is closed.
   *
   * <p>With storage of its own, the removal must become durable together with the index, not before
   * {@link #endBatch}. The result is temporary then, and must not touch the storage of the new
   * partition, which restores the snapshot. It is closed before this instance is called again, so
   * it may read the storage of this one. A {@linkplain #isRebuildable() rebuildable} instance goes
   * on at once instead, while another thread takes the result's view, writes it and closes the
   * result.
   *
   * <p>A range consists of hashes, so this method has to examine every key with {@link
   * KeyRange#contains(String)}. It should move references instead of copying values. The result
   * does not come from the factory, runs on another thread, and must not depend on its partition
   * id.
   *
   * <p>With storage of its own, requests for all keys of this partition wait until the result's
   * snapshot is durable. If the state is rebuildable, only the keys that move wait. The result may
   * then outlive this instance, and is asked for another view if writing fails.
   *
   * <p>Totals and indexes must be divided along with their keys. This method and {@code merge} must
   * be deterministic, and an exception from them stops all replicas of the partition.
   *
   * @param moving the keys to give away
   * @return another instance with these keys only
   */
  default StateMachine<C, Q, R> split(KeyRange moving) {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement split");
  }

  /**
   * Takes over all keys of another partition, none of which is here. Called as {@link #split} is.
   * With storage of its own, they must become durable together with the index, not before {@link
   * #endBatch}.
   *
   * <p>Until the call has ended, a node that runs both partitions holds the state of the other
   * partition twice.
   *
   * @param other has restored a snapshot of that partition, see {@link
   *     StateMachineFactory#createTemporary}; closed after the call
   */
  default void merge(StateMachine<C, Q, R> other) {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement merge");
  }

  /**
   * Takes over the keys of another partition, for a state machine that needs to know their range.
   * The library calls this method, whose default calls {@link #merge(StateMachine)}. The rules of
   * that method apply, and it is enough to override one of the two.
   *
   * @param other has restored a snapshot of that partition; closed after the call, and before the
   *     batch ends
   * @param range the keys of that partition
   */
  default void merge(StateMachine<C, Q, R> other, KeyRange range) {
    merge(other);
  }

  // Batches, and storage of its own.

  /**
   * Called after the last command of a batch, before its proposers are answered: the place to flush
   * once for many commands. The results of plain commands are encoded after this call, so it may
   * complete them. A result in an atomic batch, or with a session, a request id or a ticket, is
   * encoded before this call.
   *
   * <p>A batch ends early when its results take a few mebibytes. A result that waits for this call
   * counts with the memory that its command has allocated, or like the results of the previous
   * batch. What this call adds to the results is not known before the batch ends, so keep that
   * small.
   *
   * @param index the log index of the batch's last entry
   */
  default void endBatch(long index) {}

  /**
   * For a state machine with durable storage of its own: how far it has got. Entries up to there
   * are not applied again after a restart. It must never claim more than the log holds.
   *
   * <p>Store the index in the same transaction as the state. Also store the digest of {@link
   * #endBatch(long, byte[])} there if the state machine refuses commands or reports its writes.
   *
   * <p>The records of sessions, request ids, tickets and timers are not in that storage. At a
   * start, the library reads them from the newest snapshot that is not ahead of this index. It
   * updates them from the later log entries, without applying those entries again. It does not read
   * those entries if there are no such records, and the key range has not changed since the
   * snapshot. If the replica has no usable snapshot, and its log no longer has the entries that it
   * needs for these records, it waits for a snapshot from its leader.
   *
   * <p>A retry of a request among those entries gets {@link UnknownReason#RESULT_LOST} at this
   * replica, unless {@link ReplicaContext#keepResultsIn} was given a table. It may also get that
   * answer after a restart directly after a split or merge.
   *
   * @return a log index, 0 for a state machine that starts empty
   */
  default long durableIndex() {
    return 0;
  }

  /**
   * Tells whether a leader may take atomic batches, whose commands share one index. A restart goes
   * on behind {@link #durableIndex()}, so a crash would lose the rest of a batch whose index was
   * durable before its last command. Return true if the index becomes durable only in {@link
   * #endBatch} or with the {@linkplain ApplyContext#placeInEntry() last command} of an entry, and
   * no command is skipped because its index was seen before. Asked when the replica starts.
   *
   * @return false to have batches rejected as {@link RejectReason#TOO_LARGE}; by default true
   *     unless {@link #durableIndex()} is overridden
   */
  default boolean supportsAtomicBatches() {
    return !hasOwnStorage();
  }

  /**
   * Tells whether the state outlives this instance. A wrapper passes on the answer of what it
   * wraps.
   *
   * @return by default true if {@link #durableIndex()} is overridden
   */
  default boolean hasOwnStorage() {
    try {
      return getClass().getMethod("durableIndex").getDeclaringClass() != StateMachine.class;
    } catch (NoSuchMethodException e) {
      return true; // renamed by an obfuscator
    }
  }

  // Hooks for storage adapters. An application needs none of them.

  /**
   * Ends a batch, and hands over the digest of all that is applied. The replica calls this method,
   * which by default calls {@link #endBatch(long)}. A state machine with storage of its own stores
   * the digest in the same atomic write as the index, and returns it from {@link #durableDigest()}.
   * Otherwise its replica compares no digests after a restart, and cannot check the term of the
   * last applied entry. A wrapper passes both methods on.
   *
   * <p>The digest also identifies the last applied entry. A start thereby notices storage that does
   * not belong to the log, as after a disk has lost a synced write, or when the storage and the log
   * come from different copies of the node's files. The replica then fails, unless its state is
   * {@linkplain #isRebuildable() rebuildable}.
   *
   * @param index the log index of the batch's last entry
   * @param digest opaque bytes, which the state machine may keep. They are a few dozen bytes, and
   *     up to 1 KiB after commands were refused with a {@link KeyNotOwnedException}. They are empty
   *     for a state machine without storage of its own
   */
  default void endBatch(long index, byte[] digest) {
    endBatch(index);
  }

  /**
   * For a state machine with durable storage of its own: the digest that {@link #endBatch(long,
   * byte[])} was given together with {@link #durableIndex()}. Asked when the replica starts.
   *
   * @return the same bytes. They are empty if no batch has ended since the state was created or
   *     restored, because the replica then finds the digest in the snapshot
   */
  default byte[] durableDigest() {
    return new byte[0];
  }

  /**
   * Tells whether the storage of this state machine is only a cache of the newest snapshot and the
   * log after it. Such storage may lose its newest batches in a crash, if it loses their index with
   * them. The factory must implement {@link StateMachineFactory#discard(ReplicaContext)}.
   *
   * <p>The replica discards a rebuildable state and restores a snapshot if the state is ahead of
   * the log, has applied other entries than the log holds, or has applied a split that no snapshot
   * includes. A split does not wait until the new partition's snapshot is written, and the periodic
   * snapshot obeys {@code snapshot-growth}.
   *
   * <p>Rebuildable storage need not sync in {@link #endBatch(long)}. Flush it before a snapshot is
   * written, or else a crash may cost a whole restore. After a split or merge that no snapshot
   * includes, the storage is kept only if all snapshots are damaged.
   *
   * <p>When {@code snapshot-after-time} has passed, a snapshot is taken if {@code snapshot-growth}
   * allows it, or if the last entry of the newest snapshot is seven days old. A snapshot is also
   * taken when the commands since the last snapshot have taken 30 s to apply. For a large state,
   * that bound is 20 s for each gigabyte of the last snapshot, times {@code snapshot-growth}. This
   * limits the replay after a move or a repair, and the rule pauses while the disk is short of
   * space.
   *
   * <p>After a start, the size of a rebuildable state is taken from the newest snapshot and the
   * log, whose bytes are an estimate that can be wrong by about one MiB. The size of other storage
   * is unknown until the next snapshot.
   *
   * @return false by default; the same for all instances. True counts only with {@link
   *     #hasOwnStorage()}
   */
  default boolean isRebuildable() {
    return false;
  }

  /**
   * Estimates the disk space that storage of its own takes, which placement counts in addition to
   * the snapshots and the log. Asked at a start, after a snapshot, split or merge, and after each
   * MiB of entries, so it should take well below a millisecond. {@code Monitor.storedBytes} gives
   * the last answer.
   *
   * @return bytes, 0 by default
   */
  default long storedBytes() {
    return 0;
  }

  /**
   * Learns which keys the partition owns, as {@link ApplyContext#owns} tells them to commands.
   * Called before this instance gets its first command or query, which is after {@link #restore},
   * and again after each split and merge, before the batch ends. An instance that is only written
   * as a snapshot or merged into another is not told.
   *
   * @param range the whole key space for a partition that owns every key
   */
  default void onKeyRange(KeyRange range) {}
}

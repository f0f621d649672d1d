package org.raftactors;

import java.time.Instant;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The log position, keys, time and randomness of a command, which are the same on every replica.
 *
 * <p>For a {@code DiskMachine}, only the leader runs a command, and the context describes the entry
 * that it is about to append. If that entry is never committed, the command may run again with
 * another context, and another command may get this position.
 */
public interface ApplyContext {

  /**
   * The log index. It may fall for a key when a split or merge moves that key to another log, see
   * {@link #generation}.
   *
   * <p>The index is no id of a command, because the commands of {@linkplain #commandsInEntry one
   * entry} share it. To order the versions of a key, compare {@link #generation} first, the index
   * second, and {@link #placeInEntry} third.
   *
   * @return from 1, never falling within a log, with gaps where the log holds entries of its own
   */
  long index();

  /**
   * The term of the leader that appended the command.
   *
   * @return at least 1
   */
  long term();

  /**
   * The generation of the partition's key range. A split or merge moves keys to another log, where
   * index and term may be lower. The pair of generation and index never falls for a key.
   *
   * @return 1 for a partition whose range has never changed
   */
  default long generation() {
    return 1;
  }

  /**
   * Tells whether the partition owns a key at this command. A command must touch only the state of
   * keys that the partition owns, because requests for other keys never come here. The answer is
   * the same on every replica and in every replay, and changes with splits and merges.
   *
   * <p>A partition that was created by name, and a partition of plain actors, owns every key.
   *
   * @param key as clients give it with their requests
   * @return true if requests for the key go to this partition
   */
  default boolean owns(String key) {
    return true;
  }

  /**
   * The time at which the leader appended the command; never decreases along the log. It is that of
   * the wall clocks, as far as a majority of replicas agrees; one wrong clock does not move it.
   * After a wrong time got into the log all the same, it goes on a tenth slower until the clocks
   * have caught up.
   *
   * <p>If most clocks leap forward, as after a suspension of their machines, this time follows them
   * once the leap has lasted for 65 s. Meanwhile, a command that may read it is rejected with
   * {@link RejectCause#CLOCK_LEAPT}, so that no delay ends early. A leap of half of the clocks can
   * cause that rejection, too. Many commands can have the same timestamp.
   *
   * <p>This concerns leaps of more than two seconds. No timer fires meanwhile, and calls may pause.
   * With recording, the rejection affects only tickets, commands that read this time or make a
   * call, and the writes behind them. A client counts a leap of its own clock towards the ends of
   * its open requests, which can then end early, as unknown or with a rejection that allows a
   * retry.
   *
   * @return in whole milliseconds
   */
  Instant timestamp();

  /**
   * Gives random numbers, which a simulation can repeat.
   *
   * <p>For a {@code DiskMachine}, they come from a {@link java.security.SecureRandom}, so they
   * neither repeat nor can be guessed.
   *
   * <p>Otherwise every replica must get the same numbers. Each call then returns a new generator
   * whose seed is the command's place in the log and in its entry. So call this method only once in
   * a command, and make no secrets from its numbers.
   *
   * @return a generator for this command
   */
  RandomGenerator random();

  /**
   * The type name that the proposer gave beside the command.
   *
   * @return empty if it gave none
   */
  default Optional<String> typeName() {
    return Optional.empty();
  }

  /**
   * The key that has sent this command with {@code Rows.send}. No caller can set it, so a state
   * machine can use it to refuse commands that only other keys may send, such as a credit.
   *
   * @return empty for the command of a caller or a timer
   */
  default Optional<String> sender() {
    return Optional.empty();
  }

  /**
   * The key that the {@link #sender} has sent this command to.
   *
   * @return empty for the command of a caller or a timer
   */
  default Optional<String> target() {
    return Optional.empty();
  }

  /**
   * The number of commands in this entry. They are the commands of an atomic batch, or the messages
   * and scheduled commands of any keys that are delivered together. They are applied one after the
   * other, with no other call between them.
   *
   * <p>A recording leader may apply further messages at the end of an entry, which it cannot count
   * beforehand. Each of these has the next place, and sees itself as the entry's last command.
   *
   * @return 1 for a command that was proposed alone
   */
  default int commandsInEntry() {
    return 1;
  }

  /**
   * The place of the command in its entry. A state machine with storage of its own must not make
   * the state of an entry durable before its last command.
   *
   * @return from 0, below {@link #commandsInEntry()}
   */
  default int placeInEntry() {
    return 0;
  }

  /**
   * Tells the replica what this command has written, so that replicas which compute different
   * states are noticed. The replica adds the hash to a running digest, and compares that digest
   * with the other replicas. The alarm names the first entry at which the digests differ.
   *
   * <p>A state machine that uses this method calls it once for every command, also for a command
   * that writes nothing. The hash must depend only on what the command has written. It must not
   * depend on the node, or on how the commands fall into batches.
   *
   * <p>The library calls this method for a {@code DiskMachine}. Writes are compared only between
   * replicas whose digests began at the same entry, so report them from a partition's first command
   * on. Snapshots and backups carry the digest. The child of a split inherits it, and a merge
   * combines the digests of both partitions. Storage of its own must keep it, see {@link
   * StateMachine#endBatch(long, byte[])}.
   *
   * <p>The replicas compare the digest every ten seconds, after {@code compare-state-every}
   * entries, at a split or merge, when the partition goes to sleep, and before a restarted replica
   * serves. Replicas that differ log an error, and count it in {@code
   * raft_state_differences_total}. A replica stops only if a majority of the voters agrees on
   * another digest. It stays stopped, also after a restart, until the cluster replaces it.
   *
   * <p>On a node, a replica also stores the digest with its log, and compares a replay after a
   * start with it. A difference stops the replica. So the hash of a command must never change.
   *
   * <p>The comparison comes after answers and messages have left, so it does not make a changed
   * {@code apply} safe to deploy. If a replay differs, start the earlier code again. A long replay
   * may have changed storage of its own by then. If the earlier code is lost, recover the cluster
   * with all nodes as survivors, which accepts the new outcomes and can create or destroy money.
   * After that, or after a restore of differing replicas, correct the state from your clients'
   * records, and run {@code stalled-pairs --audit}. Audit the pairs of an outbox after a leader was
   * outvoted, too.
   *
   * <p>A replay does not check these commands:
   *
   * <ul>
   *   <li>Those of the last 1.5 seconds before a crash, or 0.15 seconds in a partition with
   *       messages.
   *   <li>Those that at most a minority had applied when the nodes stopped.
   *   <li>Those of a replica without a node, or of a partition whose replicas all differ.
   *   <li>Those that a new replica or a recovery applies after a snapshot, and those of a restore
   *       point of 0.4.0.
   *   <li>Those of a split's child that had no snapshot before the crash.
   * </ul>
   *
   * <p>A snapshot passes its sender's state on, so a wrong state can win the vote. To accept the
   * state of an outvoted replica, stop its node, and delete the file {@code 9-outvoted-*} among its
   * snapshots. A backup or a base of the log archive may also have an outvoted state, so take a new
   * backup. The archive takes a new base by itself, and {@code log-archive check} reports the
   * difference until the next regular base. If the archive stored nothing until the replica was
   * replaced, a restore refuses its points until that base. While no majority agrees, a restore may
   * need {@code --accept-other-writes}.
   *
   * @param hash a 64-bit hash of the command's changes
   */
  default void wrote(long hash) {}
}

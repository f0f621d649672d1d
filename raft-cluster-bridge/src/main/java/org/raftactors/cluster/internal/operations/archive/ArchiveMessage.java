package org.raftactors.cluster.internal.operations.archive;

import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.operations.backup.LendingMessage;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.archive.LogEnd;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.ConfigurationFormat;

/**
 * Messages between the nodes and the archiver, or a node that takes a backup. Those of a backup are
 * sent only to nodes that read format level 9.
 */
public sealed interface ArchiveMessage {

  /** A message that the agent of a node takes. */
  sealed interface Request extends ArchiveMessage {}

  /** The agent's own timer. It is never sent to another node. */
  enum Tick implements Request {
    INSTANCE
  }

  /**
   * Asks a node to close its gate, for at most the given time.
   *
   * @param forBackup false for a restore point. Release 0.8.0 leaves it out
   */
  record Pause(long longestMillis, boolean forBackup, ActorRef<Paused> replyTo)
      implements Request {}

  /**
   * Names the node's pause, or {@link WriteGate#NO_PAUSE}.
   *
   * @param ends only for a backup. Release 0.8.0 leaves it out
   */
  record Paused(long number, Optional<Ends> ends) implements ArchiveMessage {}

  /**
   * Asks a node to open its gate, and whether the pause with this number has lasted.
   *
   * @param targets only for a backup. Release 0.8.0 leaves it out
   */
  record Resume(long number, Optional<Targets> targets, ActorRef<Ends> replyTo)
      implements Request {}

  /** The indexes of a node's snapshots for a backup, in the order of {@link Keep#partitions}. */
  record Targets(long backup, List<Long> indexes) {}

  /**
   * Has a node reserve replicas for a backup, and is repeated for as long as that needs them.
   *
   * @param partitions empty once the node has answered
   */
  record Keep(long backup, List<Long> partitions, ActorRef<Kept> replyTo) implements Request {}

  /**
   * How far a node is with its snapshots for a backup.
   *
   * @param pending the replicas that are not reserved yet, or after the pause have no snapshot yet
   * @param heads of all snapshots once they are stored, in the order of {@link Keep#partitions}
   * @param partition the partition that has the problem, or 0 for all of them
   * @param problem empty if there is none
   * @param lasting true if another attempt is of no use, on any node
   */
  record Kept(
      int pending,
      List<Head> heads,
      Optional<ActorRef<LendingMessage>> lender,
      long partition,
      String problem,
      boolean lasting)
      implements ArchiveMessage {

    static Kept failed(long partition, String problem, boolean lasting) {
      return new Kept(0, List.of(), Optional.empty(), partition, problem, lasting);
    }
  }

  /** The last entry of a snapshot, and the encoded configuration there. */
  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  record Head(long index, long term, byte[] configuration) {

    static Head of(SnapshotBase base) {
      LogPosition last = base.position();
      return new Head(last.index(), last.term(), ConfigurationFormat.write(base.configuration()));
    }

    SnapshotBase base() {
      return new SnapshotBase(
          new LogPosition(index, term), ConfigurationFormat.read(ByteBuffer.wrap(configuration)));
    }

    long mostBytes() {
      return 64L + configuration.length;
    }
  }

  /** Lets a node give up its snapshots for a backup. */
  record Release(long backup) implements Request {}

  /**
   * What the archiver tells all nodes after each round, and after each failure of the store.
   *
   * @param segment the name of the newest segment; empty if there is none
   * @param pointMillis the time of the newest restore point; 0 if there is none
   * @param pointAgeMillis the age of that point by the archiver's clocks
   * @param obstacle why the last round gave no point; empty if it gave one
   * @param overdue describes a newest point that is lost, an overdue base, failing audits or
   *     prunings, or an archive that is ahead of the cluster; otherwise empty
   * @param gap describes a loss within the last day; empty if there was none
   */
  record News(
      long term,
      String segment,
      long pointMillis,
      long pointAgeMillis,
      String obstacle,
      String overdue,
      String gap)
      implements Request {}

  /**
   * Asks for a restore point, and is repeated until that is stored. Only an archiver answers.
   *
   * @param archiver as in the last receipt, or 0
   * @param round as in the last receipt
   */
  record Demand(long archiver, long round, boolean newBases, ActorRef<Receipt> replyTo)
      implements Request {}

  /** Names the first round that can meet a demand. The time of its point is 0 until it is met. */
  record Receipt(long archiver, long round, long pointMillis, String obstacle)
      implements ArchiveMessage {}

  /** The log ends of a node. Each is five numbers, because a node may have 10,000 replicas. */
  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  record Ends(boolean unbroken, long[] numbers) implements ArchiveMessage {
    private static final int WIDTH = 5;

    static Ends of(boolean unbroken, List<LogEnd> ends) {
      LongBuffer out = LongBuffer.allocate(WIDTH * ends.size());
      for (LogEnd each : ends) {
        out.put(each.partition().value()).put(each.replica().value());
        out.put(each.position().index()).put(each.position().term()).put(each.isSure() ? 1 : 0);
      }
      return new Ends(unbroken, out.array());
    }

    List<LogEnd> decode() {
      List<LogEnd> ends = new ArrayList<>();
      for (LongBuffer in = LongBuffer.wrap(numbers); in.remaining() >= WIDTH; ) {
        PartitionId partition = new PartitionId(in.get());
        ReplicaId replica = new ReplicaId(in.get());
        ends.add(
            new LogEnd(partition, replica, new LogPosition(in.get(), in.get()), in.get() == 1));
      }
      return ends;
    }
  }
}

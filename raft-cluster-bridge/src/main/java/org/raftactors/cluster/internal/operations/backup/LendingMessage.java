package org.raftactors.cluster.internal.operations.backup;

import java.nio.ByteBuffer;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.bootstrap.NodeMessage;

/**
 * Requests of a node that makes a backup, or stages a merge, to the {@link SnapshotLender} of
 * another one. A loan has a random number, which the borrower gives it. Each request may be
 * repeated.
 */
public sealed interface LendingMessage extends NodeMessage {

  /**
   * Has a snapshot taken that includes everything that was acknowledged before. To be repeated
   * until it is there.
   *
   * @param loan number of the loan
   * @param partition which one's
   * @param within longest time for writing it
   * @param replyTo gets its size
   */
  record Borrow(long loan, PartitionId partition, Duration within, ActorRef<Lent> replyTo)
      implements LendingMessage {}

  /**
   * Asks for the next bytes.
   *
   * @param loan number of the loan
   * @param position of the first byte
   * @param replyTo gets as many as one message carries
   */
  record Fetch(long loan, long position, ActorRef<Lent> replyTo) implements LendingMessage {}

  /**
   * Ends a loan.
   *
   * @param loan number of the loan
   */
  record Return(long loan) implements LendingMessage {}

  /**
   * The answer to a request.
   *
   * @param sizeBytes size of the snapshot; negative while it is being taken
   * @param bytes the part that was asked for; for {@link Borrow} the last ones, which hold its hash
   * @param problem reason why there is nothing; empty if there is
   * @param lasting true if another attempt is of no use, on any node
   */
  record Lent(long sizeBytes, ByteBuffer bytes, String problem, boolean lasting)
      implements NodeMessage {

    static final Lent NOT_YET = of(-1);

    static Lent of(long sizeBytes) {
      return new Lent(sizeBytes, ByteBuffer.allocate(0), "", false);
    }

    static Lent nothing(String problem, boolean lasting) {
      return new Lent(-1, ByteBuffer.allocate(0), problem, lasting);
    }
  }
}

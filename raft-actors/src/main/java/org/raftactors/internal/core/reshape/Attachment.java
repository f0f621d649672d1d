package org.raftactors.internal.core.reshape;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.invariant.InvariantViolation;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.membership.ConfigurationFormat;

/**
 * The part of a configuration entry that changes the keys of a partition. The fence of that entry
 * counts from its append on; the attachment is executed when the entry is applied.
 */
public sealed interface Attachment {

  /** {@return the id of the plan that this is a step of} */
  long plan();

  /**
   * Reads the attachment of an entry.
   *
   * @param entry of any kind
   * @return null if it has none
   */
  static @Nullable Attachment of(LogEntry entry) {
    if (entry.kind() != EntryKind.CONFIGURATION) {
      return null;
    }
    Payload payload = entry.payload();
    try {
      return AttachmentFormat.read(
          ConfigurationFormat.readAttachment(
              ByteBuffer.wrap(payload.bytes(), payload.offset(), payload.length())));
    } catch (IllegalArgumentException e) {
      throw new InvariantViolation(
          "entry " + entry.position() + " cannot be read: " + e.getMessage());
    }
  }

  private static void checkPartition(String name, long id, long least) {
    if (id < least) {
      throw new IllegalArgumentException(name + " = " + id + ": must be at least " + least);
    }
  }

  /**
   * Gives a part of the keys to a new partition.
   *
   * @param plan id of the plan
   * @param child id of the new partition
   * @param kept keys that stay
   * @param moved keys of the child
   * @param voters first voters of the child, which must be those of the parent at this entry
   * @param learners first learners of the child, likewise
   */
  record Split(
      long plan,
      long child,
      Span kept,
      Span moved,
      List<ReplicaId> voters,
      List<ReplicaId> learners)
      implements Attachment {

    /**
     * Sorts the members, and refuses parts that are not one range together.
     *
     * @param plan id of the plan
     * @param child at least 1
     * @param kept keys that stay
     * @param moved adjoins the kept keys
     * @param voters in any order
     * @param learners in any order
     */
    public Split {
      checkPartition("child", child, 1);
      if (!kept.adjoins(moved)) {
        throw new IllegalArgumentException("moved = " + moved + ": must adjoin " + kept);
      }
      voters = voters.stream().sorted().toList();
      learners = learners.stream().sorted().toList();
    }
  }

  /**
   * Freezes the state: no command follows, unless a later entry opens the partition again.
   *
   * @param plan id of the plan
   * @param survivor id of the partition that is to absorb this one, or {@link #REMOVAL}
   */
  record Seal(long plan, long survivor) implements Attachment {

    /** The survivor of a partition that is removed with its state. */
    public static final long REMOVAL = 0;

    /**
     * Refuses a negative id.
     *
     * @param plan id of the plan
     * @param survivor at least 0
     */
    public Seal {
      checkPartition("survivor", survivor, REMOVAL);
    }
  }

  /**
   * Takes over the keys and the state of a sealed partition.
   *
   * @param plan id of the plan
   * @param source id of the sealed partition
   * @param sealGeneration generation in which it is sealed; its state is the same throughout
   * @param absorbed keys of the source
   * @param sealedMillis time of the seal; this entry gets no earlier one
   */
  record Absorb(long plan, long source, long sealGeneration, Span absorbed, long sealedMillis)
      implements Attachment {

    /**
     * Refuses a source that is no partition of the application.
     *
     * @param plan id of the plan
     * @param source at least 1
     * @param sealGeneration generation of the seal
     * @param absorbed keys of the source
     * @param sealedMillis time of the seal
     */
    public Absorb {
      checkPartition("source", source, 1);
    }
  }
}

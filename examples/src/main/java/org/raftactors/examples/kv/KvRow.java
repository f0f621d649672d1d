package org.raftactors.examples.kv;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.PartitionId;
import org.raftactors.examples.kv.KvRules.Stored;

/**
 * A row of {@link KvDiskMachine}.
 *
 * @param tally the commands that this row counts
 * @param stored what the key holds, or null in the row that only counts commands
 */
record KvRow(Tally tally, @Nullable Stored stored) {

  static final Codec<KvRow> CODEC = new RowCodec();

  /**
   * A summary of commands, for the digest.
   *
   * @param commands their number
   * @param history the sum of their hashes, each of which includes the command's index
   * @param partition the partition that applied the latest command
   * @param index the log index of the latest command
   */
  record Tally(long commands, long history, long partition, long index) {

    static Tally of(PartitionId partition, long index, long hash) {
      return new Tally(1, hash * (2 * index + 1), partition.value(), index);
    }

    /** Adds the commands of an earlier row. */
    Tally plus(Optional<KvRow> earlier) {
      return earlier
          .map(KvRow::tally)
          .map(old -> new Tally(commands + old.commands, history + old.history, partition, index))
          .orElse(this);
    }
  }

  private static final class RowCodec implements Codec<KvRow> {
    private static final int WITH_VALUE = 1;
    private static final int WITHOUT_VALUE = 2;

    @Override
    public byte[] encode(KvRow row) {
      Stored stored = row.stored();
      FieldWriter out =
          new FieldWriter(stored == null ? WITHOUT_VALUE : WITH_VALUE)
              .number(row.tally().commands())
              .number(row.tally().history())
              .number(row.tally().partition())
              .number(row.tally().index());
      return stored == null
          ? out.toBytes()
          : out.number(stored.version()).bytes(stored.value()).toBytes();
    }

    @Override
    public KvRow decode(byte[] bytes, int offset, int length) {
      return FieldReader.read("key-value row", bytes, offset, length, RowCodec::fields);
    }

    /** The latest command in the row of a value is the command that wrote the value. */
    private static KvRow fields(FieldReader in) {
      Tally tally = new Tally(in.number(), in.number(), in.number(), in.number());
      return switch (in.kind()) {
        case WITH_VALUE -> {
          long version = in.number();
          yield new KvRow(tally, new Stored(in.bytes(), tally.index(), version));
        }
        case WITHOUT_VALUE -> new KvRow(tally, null);
        default -> throw in.malformed("unknown kind " + in.kind());
      };
    }
  }
}

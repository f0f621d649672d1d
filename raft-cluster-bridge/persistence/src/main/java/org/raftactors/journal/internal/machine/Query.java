package org.raftactors.journal.internal.machine;

import java.util.BitSet;
import java.util.UUID;
import org.raftactors.Codec;
import org.raftactors.cluster.internal.client.BackgroundRequest;

/** A query of the journal. An answer ends early once it has about a mebibyte. */
public sealed interface Query {

  /** The format of queries between processes. */
  Codec<Query> CODEC = In.codec("a query of the journal", Query::writeTo, Query::read);

  /** Gives the slice whose key the query is sent with. */
  int slice();

  /** Writes the number of the query's kind, and its fields. */
  void writeTo(Out out);

  private static Query read(In in) {
    return switch (in.count()) {
      case 1 -> new Replay(in.text(), in.number(), in.number(), in.count());
      case 2 ->
          new FindSnapshots(
              in.text(), in.number(), in.number(), in.number(), in.number(), in.count(), in.flag());
      case 3 -> new LoadPart(in.text(), in.id(), in.count());
      case 4 -> new GetState(in.text());
      case 5 -> new Poll(in.slices(), in.number());
      case 6 ->
          new ReadPage(
              Index.read(in),
              in.text(),
              in.slices(),
              in.number(),
              in.number(),
              in.count(),
              in.count(),
              in.flag());
      case 7 -> new FindLeftovers(in.slices());
      case 8 -> new FindGaps(in.slices(), in.number());
      default -> throw new IllegalArgumentException("its kind is unknown to this release");
    };
  }

  /** A query about one entity. */
  sealed interface OfEntity extends Query {

    /** Gives the entity's persistence id. */
    String id();

    @Override
    default int slice() {
      return Slices.of(id());
    }
  }

  /** A query about slices of one partition. The answer is {@code Moved} if it lacks any of them. */
  sealed interface OfSlices extends Query {

    /** Gives the slices, at least one, which nobody may change. */
    BitSet slices();

    @Override
    default int slice() {
      return slices().nextSetBit(0);
    }
  }

  /** Asks for {@code Events} with numbers between two inclusive bounds. The limit may be zero. */
  record Replay(String id, long from, long to, int limit) implements OfEntity {
    @Override
    public void writeTo(Out out) {
      out.number(1).text(id).number(from).number(to).number(limit);
    }
  }

  /** Asks for {@code Snapshots} within inclusive bounds, the newest first. */
  record FindSnapshots(
      String id,
      long minSequenceNr,
      long maxSequenceNr,
      long minTimestamp,
      long maxTimestamp,
      int limit,
      boolean withFirstPart)
      implements OfEntity {

    /** With this limit, the answer is {@code Leftovers} if the entity has unfinished saves. */
    public static final int BEFORE_A_DELETION = Integer.MAX_VALUE;

    /**
     * Asks for one snapshot, and allows a {@code Recovery} as the answer. Release 0.8.0 reads this
     * limit as 1, and never sends it.
     */
    public static final int WITH_EVENTS = 0;

    @Override
    public void writeTo(Out out) {
      out.number(2).text(id).number(minSequenceNr).number(maxSequenceNr);
      out.number(minTimestamp).number(maxTimestamp).number(limit).flag(withFirstPart);
    }
  }

  /** Asks for a {@code Part} of a snapshot, which may be {@code Missing} by now. */
  record LoadPart(String id, UUID writeId, int part) implements OfEntity {
    @Override
    public void writeTo(Out out) {
      out.number(3).text(id).id(writeId).number(part);
    }
  }

  /** Asks for a durable {@code State}, which is {@code Missing} if it was never written. */
  record GetState(String id) implements OfEntity {
    @Override
    public void writeTo(Out out) {
      out.number(4).text(id);
    }
  }

  /** Asks for the {@code Clock}, and for the slices that have a change with a later stamp. */
  record Poll(BitSet slices, long afterStamp) implements OfSlices, BackgroundRequest {
    @Override
    public void writeTo(Out out) {
      out.number(5).slices(slices).number(afterStamp);
    }
  }

  /**
   * Asks for a {@code Page} of the changes that an index has under a name.
   *
   * @param index the index
   * @param name a tag, an entity type, or an empty text for an index of ids
   * @param slices the slices whose changes are merged
   * @param afterOffset the exclusive lower bound
   * @param toOffset the inclusive upper bound
   * @param limit the greatest number of changes
   * @param maxBytes the greatest size of the changes together
   * @param atLeastOne true if the first change is wanted whatever its size is
   */
  record ReadPage(
      Index index,
      String name,
      BitSet slices,
      long afterOffset,
      long toOffset,
      int limit,
      int maxBytes,
      boolean atLeastOne)
      implements OfSlices {

    /** Refuses a page that could never make progress. */
    public ReadPage {
      In.check(
          afterOffset >= 0 && toOffset > afterOffset && limit >= 1,
          "a page needs a range of offsets and a limit");
    }

    @Override
    public void writeTo(Out out) {
      out.number(6).number(index.code).text(name).slices(slices);
      out.number(afterOffset).number(toOffset).number(limit).number(maxBytes).flag(atLeastOne);
    }
  }

  /** Asks for the first {@code Leftovers}. */
  record FindLeftovers(BitSet slices) implements OfSlices, BackgroundRequest {
    @Override
    public void writeTo(Out out) {
      out.number(7).slices(slices);
    }
  }

  /** Asks for a {@code Clock} with the slices that have a stamp in one of their {@link Gaps}. */
  record FindGaps(BitSet slices, long stamp) implements OfSlices {
    @Override
    public void writeTo(Out out) {
      out.number(8).slices(slices).number(stamp);
    }
  }
}

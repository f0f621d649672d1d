package org.raftactors.journal.internal.machine;

import java.util.BitSet;
import java.util.List;
import org.apache.pekko.util.ByteString;
import org.raftactors.Codec;

/** The result of a command or a query of the journal. */
public sealed interface Answer {

  /** The format of answers between processes. */
  Codec<Answer> CODEC = In.codec("an answer of the journal", Answer::writeTo, Answer::read);

  /** Writes the number of the answer's kind, and its fields. */
  void writeTo(Out out);

  private static Answer read(In in) {
    return switch (in.count()) {
      case 1 -> Plain.values()[in.upTo(Plain.values().length - 1)];
      case 2 -> new Fenced(in.number());
      case 3 -> Events.read(in);
      case 4 -> Snapshots.read(in);
      case 5 -> new Part(in.bytes());
      case 6 -> new State(Stored.read(in));
      case 7 -> new Clock(in.number(), in.slices());
      case 8 -> new Page(in.list(Stored::read), in.number(), in.flag());
      case 9 -> new Advanced(in.number());
      case 10 -> new Leftovers(in.list(In::text), in.list(Command.DropSave::read));
      case 11 -> new Recovery(Snapshots.read(in), Events.read(in));
      default -> throw new IllegalArgumentException("its kind is unknown to this release");
    };
  }

  /** The answers without fields. Their order is part of the format. */
  enum Plain implements Answer {
    /** The command has taken effect, now or before. */
    DONE,
    /** The command has done a part of its work. */
    MORE,
    /** What the request names does not exist. */
    MISSING,
    /** A split has taken a slice of the query to another partition. */
    MOVED;

    @Override
    @SuppressWarnings("EnumOrdinal") // see the comment of the type
    public void writeTo(Out out) {
      out.number(1).number(ordinal());
    }
  }

  /** Nothing was written, because the entity has another highest number or revision. */
  record Fenced(long stored) implements Answer {
    @Override
    public void writeTo(Out out) {
      out.number(2).number(stored);
    }
  }

  /**
   * A page of an entity's events.
   *
   * @param highest the highest number that was ever stored
   * @param deletedTo the number up to which events are deleted
   * @param newestSnapshot the number of the newest snapshot if the query began at a deleted event,
   *     or else zero. For a query that begins after the first event, an erasure counts as a
   *     snapshot
   * @param events in the order of their numbers
   * @param more true if the range has further events
   */
  record Events(
      long highest, long deletedTo, long newestSnapshot, List<Stored> events, boolean more)
      implements Answer {
    @Override
    public void writeTo(Out out) {
      writeFields(out.number(3));
    }

    private void writeFields(Out out) {
      out.number(highest).number(deletedTo).number(newestSnapshot);
      out.list(events, Stored::write).flag(more);
    }

    /** Estimates the size of the events. */
    public long bytes() {
      return events.stream().mapToLong(Stored::size).sum();
    }

    private static Events read(In in) {
      return new Events(in.number(), in.number(), in.number(), in.list(Stored::read), in.flag());
    }
  }

  /** Snapshots, the newest first, with the first part of the newest if that was asked for. */
  record Snapshots(List<Snapshot> snapshots, ByteString firstPart) implements Answer {
    @Override
    public void writeTo(Out out) {
      writeFields(out.number(4));
    }

    private void writeFields(Out out) {
      out.list(snapshots, Snapshot::write).bytes(firstPart);
    }

    private static Snapshots read(In in) {
      return new Snapshots(in.list(Snapshot::read), in.bytes());
    }

    /** Gives the number of the first event that a recovery from the newest snapshot replays. */
    public long nextEvent() {
      return snapshots.isEmpty() ? 1 : snapshots.getFirst().sequenceNr() + 1;
    }
  }

  /** A snapshot of one part or none, and all events after it. */
  record Recovery(Snapshots found, Events events) implements Answer {
    @Override
    public void writeTo(Out out) {
      found.writeFields(out.number(11));
      events.writeFields(out);
    }
  }

  /** A part of a snapshot. */
  record Part(ByteString bytes) implements Answer {
    @Override
    public void writeTo(Out out) {
      out.number(5).bytes(bytes);
    }
  }

  /** The newest revision of a durable state, which may be a deletion. */
  record State(Stored stored) implements Answer {
    @Override
    public void writeTo(Out out) {
      Stored.write(out.number(6), stored);
    }
  }

  /** The partition's clock, and the slices that have changed. */
  record Clock(long stamp, BitSet changed) implements Answer {
    @Override
    public void writeTo(Out out) {
      out.number(7).number(stamp).slices(changed);
    }
  }

  /** The clock has been raised. No earlier change has a stamp above {@code clockBefore}. */
  record Advanced(long clockBefore) implements Answer {
    @Override
    public void writeTo(Out out) {
      out.number(9).number(clockBefore);
    }
  }

  /**
   * Changes in the order of their offsets.
   *
   * @param changes all that the slices have, or will ever have, up to {@code completeTo}
   * @param completeTo an offset, which a lagging replica may give below the offset of the query
   * @param full true if a limit has ended the page. If it is also empty, a change that is too large
   *     for it has the next offset. A page that has met only deleted events is therefore not full
   */
  record Page(List<Stored> changes, long completeTo, boolean full) implements Answer {
    @Override
    public void writeTo(Out out) {
      out.number(8).list(changes, Stored::write).number(completeTo).flag(full);
    }
  }

  /**
   * Rows that no read shows.
   *
   * @param hidden the ids of entities that need a sweep
   * @param saves the unfinished saves, as the commands that would remove them
   */
  record Leftovers(List<String> hidden, List<Command.DropSave> saves) implements Answer {
    @Override
    public void writeTo(Out out) {
      out.number(10).list(hidden, Out::text).list(saves, Command.DropSave::write);
    }
  }
}

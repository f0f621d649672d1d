package org.raftactors.journal.internal.machine;

import java.util.List;
import java.util.UUID;
import org.apache.pekko.util.ByteString;
import org.raftactors.Codec;
import org.raftactors.cluster.internal.client.BackgroundRequest;
import org.raftactors.internal.core.step.StepBound;

/**
 * A command of the journal. Every command is safe to retry, and a late copy changes nothing that
 * was written after the first copy. A write id is a random number that tells a retry from the
 * command of another writer.
 *
 * <p>Its bytes are the version, the number of its kind, and the components of its record in their
 * order, as {@link Out} writes them.
 *
 * <p>The kinds 8 to 12 came with format level 5, kind 13 with level 6, and kind 14 with level 7.
 */
public sealed interface Command {

  /** The format of commands in the log. */
  Codec<Command> CODEC = In.codec("a command of the journal", Command::writeTo, Command::read);

  /** Gives the slice whose key the command is proposed with. */
  int slice();

  /** Writes the number of the command's kind, and its fields. */
  void writeTo(Out out);

  private static Command read(In in) {
    return switch (in.count()) {
      case 1 -> new Append(in.text(), in.id(), in.number(), in.number(), in.list(Change::read));
      case 2 -> new DeleteEvents(in.text(), in.number());
      case 3 -> new SavePart(in.text(), in.id(), in.count(), in.bytes());
      case 4 -> new PublishSnapshot(in.text(), Snapshot.read(in), in.bytes(), in.id());
      case 5 -> new DeleteSnapshots(in.text(), in.list(Snapshot::read));
      case 6 ->
          new PutState(in.text(), in.id(), in.number(), in.number(), in.flag(), Change.read(in));
      case 7 -> new Advance(in.upTo(Slices.COUNT - 1), in.number());
      case 8 -> new HideEvents(in.text(), in.number());
      case 9 -> new HideSnapshots(in.text(), Snapshot.read(in), SnapshotRange.read(in));
      case 10 -> new Sweep(in.text(), in.count());
      case 11 -> DropSave.read(in);
      case 12 -> new Erase(in.text(), in.number(), in.number());
      case 13 -> new NoteRestore(in.upTo(Slices.COUNT - 1), in.text());
      case 14 -> new ReplaceEvent(in.text(), in.number(), in.id(), in.bytes());
      default -> throw new IllegalArgumentException("its kind is unknown to this release");
    };
  }

  /** A command for one entity. */
  sealed interface OfEntity extends Command {

    /** Gives the entity's persistence id. */
    String id();

    @Override
    default int slice() {
      return Slices.of(id());
    }
  }

  /**
   * Stores consecutive events from the number {@code first} on, if the entity's highest number is
   * {@code after}. Only an import leaves a gap between the two numbers, or has no events. The
   * answer is {@code Done} or {@code Fenced}.
   */
  record Append(String id, UUID writeId, long after, long first, List<Change> events)
      implements OfEntity {

    /** Refuses numbers that do not rise. */
    public Append {
      In.check(after >= 0 && first > after && first + events.size() > 0, "the numbers must rise");
    }

    /** Gives the entity's highest number after this command. */
    public long last() {
      return first + events.size() - 1;
    }

    @Override
    public void writeTo(Out out) {
      out.number(1).text(id).id(writeId).number(after).number(first).list(events, Change::write);
    }
  }

  /**
   * Deletes at most {@link #MOST} events, up to a number that the sender has read before. The
   * answer is {@code Done}, or {@code More} if the command must be sent again for the remaining
   * events.
   */
  record DeleteEvents(String id, long to) implements OfEntity {

    /** This bound decides how stored commands are applied, so it must never change. */
    public static final StepBound MOST = new StepBound("events that a deletion removes", 1000, 1);

    @Override
    public void writeTo(Out out) {
      out.number(2).text(id).number(to);
    }
  }

  /** Stores a part of a snapshot other than the last. Parts are counted from zero. */
  record SavePart(String id, UUID writeId, int part, ByteString bytes) implements OfEntity {
    @Override
    public void writeTo(Out out) {
      out.number(3).text(id).id(writeId).number(part).bytes(bytes);
    }
  }

  /**
   * Stores the last part of a snapshot and makes the snapshot visible. It replaces a snapshot with
   * the same sequence number only if that has the write id {@code replaces}. The answer is {@code
   * Done}, {@code Missing} if a part is missing, {@code Fenced} if an erasure covers its number, or
   * {@code Snapshots} with the snapshot that it has not replaced.
   */
  record PublishSnapshot(String id, Snapshot snapshot, ByteString lastPart, UUID replaces)
      implements OfEntity {

    /** Makes a command that replaces no snapshot. */
    public PublishSnapshot(String id, Snapshot snapshot, ByteString lastPart) {
      this(id, snapshot, lastPart, new UUID(0, 0));
    }

    /** Gives this command with the permission to replace a snapshot. */
    public PublishSnapshot replacing(Snapshot stored) {
      return new PublishSnapshot(id, snapshot, lastPart, stored.writeId());
    }

    @Override
    public void writeTo(Out out) {
      Snapshot.write(out.number(4).text(id), snapshot).bytes(lastPart).id(replaces);
    }
  }

  /** Deletes snapshots that the sender has listed before, unless they have been replaced. */
  record DeleteSnapshots(String id, List<Snapshot> snapshots) implements OfEntity {
    @Override
    public void writeTo(Out out) {
      out.number(5).text(id).list(snapshots, Snapshot::write);
    }
  }

  /**
   * Writes or deletes a durable state, if its stored revision is {@code after}. Only an import
   * skips revisions. A deletion keeps the earlier tags. The answer is {@code Done} or {@code
   * Fenced}.
   */
  record PutState(String id, UUID writeId, long after, long revision, boolean deletes, Change state)
      implements OfEntity {

    /** Refuses revisions that do not rise. */
    public PutState {
      In.check(after >= 0 && revision > after, "the revisions must rise");
    }

    @Override
    public void writeTo(Out out) {
      out.number(6).text(id).id(writeId).number(after).number(revision).flag(deletes);
      Change.write(out, state);
    }
  }

  /** Raises the clock of the slice's partition, so that queries can pass a quiet partition. */
  record Advance(int slice, long stamp) implements Command, BackgroundRequest {
    @Override
    public void writeTo(Out out) {
      out.number(7).number(slice).number(stamp);
    }
  }

  /**
   * Deletes any number of events at once, up to a number that the sender has read before, and
   * leaves their rows to {@link Sweep}. The answer is {@code Done}.
   */
  record HideEvents(String id, long to) implements OfEntity {
    @Override
    public void writeTo(Out out) {
      out.number(8).text(id).number(to);
    }
  }

  /**
   * Deletes any number of snapshots at once, and leaves their rows to {@link Sweep}. The answer is
   * {@code Done}. It is {@code Missing}, and nothing changes, if the newest snapshot that the
   * sender has found in the range is gone. So a second copy has no effect.
   */
  record HideSnapshots(String id, Snapshot newest, SnapshotRange range) implements OfEntity {
    @Override
    public void writeTo(Out out) {
      SnapshotRange.write(Snapshot.write(out.number(9).text(id), newest), range);
    }
  }

  /**
   * Removes the rows of about {@code limit} hidden events or parts of snapshots, which changes
   * nothing that an entity or a query sees. The answer is {@code Done}, or {@code More} if rows may
   * be left.
   */
  record Sweep(String id, int limit) implements OfEntity, BackgroundRequest {

    /** The limit that the plugins and the sweeper send. */
    public static final StepBound STEP = new StepBound("events in a sweep", 1000, 1);

    @Override
    public void writeTo(Out out) {
      out.number(10).text(id).number(limit);
    }
  }

  /** Removes the parts of a save, unless its snapshot is published. The save then fails. */
  record DropSave(String id, UUID writeId) implements OfEntity {
    @Override
    public void writeTo(Out out) {
      write(out.number(11), this);
    }

    static void write(Out out, DropSave save) {
      out.text(save.id).id(save.writeId);
    }

    static DropSave read(In in) {
      return new DropSave(in.text(), in.id());
    }
  }

  /**
   * Deletes all events, snapshots and tags of an entity and its durable state at once, and leaves
   * the rows of the events to {@link Sweep}. It raises the highest number and the revision, which
   * fences running instances. It changes nothing if the entity has been erased since the sender
   * read these two numbers. The answer is {@code Done}.
   */
  record Erase(String id, long highest, long revision) implements OfEntity {

    @Override
    public void writeTo(Out out) {
      out.number(12).text(id).number(highest).number(revision);
    }
  }

  /**
   * Exchanges the bytes of an event, which keeps its number, time, tags and offset. The answer is
   * {@code Done}. It is {@code Missing} if the event is deleted, or if it has neither the new bytes
   * nor those with the digest {@code replaces}.
   */
  record ReplaceEvent(String id, long number, UUID replaces, ByteString body) implements OfEntity {

    /** Makes the command for an event that the sender has read. */
    public ReplaceEvent(Stored old, ByteString body) {
      this(old.id(), old.number(), old.change().digest(), body);
    }

    @Override
    public void writeTo(Out out) {
      out.number(14).text(id).number(number).id(replaces).bytes(body);
    }
  }

  /** See {@link Gaps}. The answer is a {@code Clock} with all slices of the partition. */
  record NoteRestore(int slice, String cluster) implements Command, BackgroundRequest {
    @Override
    public void writeTo(Out out) {
      out.number(13).number(slice).text(cluster);
    }
  }
}

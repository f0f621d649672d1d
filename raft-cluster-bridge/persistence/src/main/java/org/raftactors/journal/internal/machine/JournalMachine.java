package org.raftactors.journal.internal.machine;

import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.internal.actor.machine.Timeless;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;

/** Keeps the events, snapshots and durable states of all entities, with a key for each slice. */
public final class JournalMachine implements DiskMachine<Command, Query, Answer>, Timeless {

  /** The codecs, which also name the key of each request. */
  public static final Codecs<Command, Query, Answer> CODECS =
      new Codecs<>(Command.CODEC, Query.CODEC, Answer.CODEC)
          .withKeys(command -> Slices.key(command.slice()), query -> Slices.key(query.slice()));

  /** An answer takes no further change once it has this many bytes. */
  static final StepBound PAGE_BYTES = new StepBound("bytes in a page of the journal", 1 << 20, 256);

  @Override
  public Answer apply(ApplyContext context, Command command, DiskState state) {
    Rows rows = state.of(Slices.key(command.slice()));
    if (command instanceof Command.Append append) {
      return EventRows.append(append, rows, new Stamper(context, state, rows));
    } else if (command instanceof Command.DeleteEvents deletion) {
      return EventRows.delete(deletion, rows);
    } else if (command instanceof Command.ReplaceEvent repair) {
      return EventRows.replace(repair, rows);
    } else if (command instanceof Command.SavePart part) {
      return SnapshotRows.save(part, rows);
    } else if (command instanceof Command.PublishSnapshot publication) {
      return SnapshotRows.publish(publication, rows);
    } else if (command instanceof Command.DeleteSnapshots deletion) {
      return SnapshotRows.delete(deletion, rows);
    } else if (command instanceof Command.PutState put) {
      return StateRows.put(put, rows, new Stamper(context, state, rows));
    } else if (command instanceof Command.HideEvents deletion) {
      return EventRows.hide(deletion, rows);
    } else if (command instanceof Command.HideSnapshots deletion) {
      return SnapshotRows.hide(deletion, rows);
    } else if (command instanceof Command.Sweep sweep) {
      return LeftoverRows.sweep(sweep, rows);
    } else if (command instanceof Command.DropSave save) {
      return SnapshotRows.drop(save, rows);
    } else if (command instanceof Command.NoteRestore note) {
      return Gaps.note(note.cluster(), state, context.timestamp());
    } else if (command instanceof Command.Erase erase) {
      return Erasure.apply(erase, rows, new Stamper(context, state, rows));
    }
    return Stamps.advance(state, ((Command.Advance) command).stamp());
  }

  @Override
  public Answer query(Query query, DiskState state) {
    if (query instanceof Query.OfSlices ofSlices) {
      if (!ofSlices.slices().stream().allMatch(slice -> state.owns(Slices.key(slice)))) {
        return Answer.Plain.MOVED;
      } else if (query instanceof Query.FindLeftovers find) {
        return LeftoverRows.find(find, state);
      } else if (query instanceof Query.FindGaps find) {
        return Gaps.find(find, state);
      }
      return query instanceof Query.Poll poll
          ? IndexRows.poll(poll, state)
          : IndexRows.page((Query.ReadPage) query, state);
    }
    Rows rows = state.of(Slices.key(query.slice()));
    if (query instanceof Query.Replay replay) {
      return EventRows.replay(replay, rows);
    } else if (query instanceof Query.FindSnapshots find) {
      return SnapshotRows.find(find, rows);
    } else if (query instanceof Query.LoadPart load) {
      return SnapshotRows.load(load, rows);
    }
    return StateRows.get(((Query.GetState) query).id(), rows)
        .<Answer>map(Answer.State::new)
        .orElse(Answer.Plain.MISSING);
  }
}

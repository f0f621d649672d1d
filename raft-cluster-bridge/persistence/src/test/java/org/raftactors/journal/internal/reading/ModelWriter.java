package org.raftactors.journal.internal.reading;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.pekko.util.ByteString;
import org.raftactors.ProposalResult;
import org.raftactors.Token;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Change;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Index;
import org.raftactors.journal.internal.machine.Slices;

/** Writes to the partitions, and keeps the truth that queries are judged by. */
final class ModelWriter {

  static final String TAG = "t";

  /** An event or a revision of a durable state, with its place among all writes. */
  record Written(int order, String id, long number, boolean isState, boolean isTagged) {

    boolean isIn(Selection selection) {
      int slice = Slices.of(id);
      Index index = selection.index();
      boolean byTag = index == Index.EVENTS_BY_TAG || index == Index.STATES_BY_TAG;
      return isState == (index == Index.STATES_BY_TAG || index == Index.STATES_BY_TYPE)
          && (byTag ? isTagged : id.startsWith(selection.name() + "|"))
          && selection.minSlice() <= slice
          && slice <= selection.maxSlice();
    }
  }

  final List<Written> written = new ArrayList<>();
  private final ModelPartitions partitions;
  private final Map<String, Long> highest = new HashMap<>();
  private final Map<String, Long> deletedTo = new HashMap<>();
  private final Map<String, Long> revisions = new HashMap<>();

  private Optional<Command> lastErasure = Optional.empty();

  ModelWriter(ModelPartitions partitions) {
    this.partitions = partitions;
  }

  Optional<Token> append(String id, int count, boolean isTagged, int bytes) {
    long after = highest.getOrDefault(id, 0L);
    var events = Collections.nCopies(count, change(isTagged, bytes));
    Optional<Token> token = propose(new Command.Append(id, writeId(), after, after + 1, events));
    for (int i = 1; i <= count && token.isPresent(); i++) {
      highest.put(id, after + i);
      written.add(new Written(written.size(), id, after + i, false, isTagged));
    }
    return token;
  }

  void put(String id, boolean isTagged) {
    put(id, isTagged, 0);
  }

  void put(String id, boolean isTagged, int bytes) {
    long after = revisions.getOrDefault(id, 0L);
    var put = new Command.PutState(id, writeId(), after, after + 1, false, change(isTagged, bytes));
    if (propose(put).isPresent()) {
      revisions.put(id, after + 1);
      written.add(new Written(written.size(), id, after + 1, true, isTagged));
    }
  }

  void deleteHalf(String id) {
    long to = highest.getOrDefault(id, 0L) / 2;
    propose(to % 2 == 0 ? new Command.DeleteEvents(id, to) : new Command.HideEvents(id, to))
        .ifPresent(token -> deletedTo.merge(id, to, Math::max));
  }

  /** Erases an entity. The last erasure arrives once more before, as a late copy. */
  void erase(String id) {
    long number = highest.getOrDefault(id, 0L);
    long revision = revisions.getOrDefault(id, 0L);
    var erase = new Command.Erase(id, number, revision);
    lastErasure.ifPresent(this::propose);
    if (number + revision == 0 || propose(erase).isEmpty()) {
      return;
    }
    lastErasure = Optional.of(erase);
    if (number > 0) {
      highest.put(id, number + 1);
      deletedTo.put(id, number + 1);
    }
    if (revision > 0) {
      revisions.put(id, revision + 1);
    }
    if (number % 2 == 0) {
      propose(new Command.Sweep(id, 1000));
    }
  }

  boolean isStored(Written change) {
    return change.isState
        ? change.number == revisions.getOrDefault(change.id, 0L)
        : change.number > deletedTo.getOrDefault(change.id, 0L);
  }

  private UUID writeId() {
    return new UUID(1, written.size());
  }

  private static Change change(boolean isTagged, int bytes) {
    var body = ByteString.fromArrayUnsafe(new byte[bytes]);
    return new Change(Change.LOG_TIME, isTagged ? List.of(TAG) : List.of(), body);
  }

  private Optional<Token> propose(Command command) {
    if (partitions.propose(command, partitions.newestMap())
        instanceof ProposalResult.Committed<Answer> committed) {
      if (committed.result() != Answer.Plain.DONE) {
        throw new AssertionError("a write was answered with " + committed.result());
      }
      return Optional.of(committed.token());
    }
    return Optional.empty();
  }
}

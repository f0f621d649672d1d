package org.raftactors.internal.commands.stream;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.once.Envelope;
import org.raftactors.internal.core.once.Recorded;
import org.raftactors.internal.core.once.Verdict;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;

/**
 * What a {@link FollowedEntry} adds for a reader of outcomes.
 *
 * @param senders one key for each command of a delivery, and none for other entries
 * @param verdict an encoded {@link Verdict}, which has outcomes only if the entry was recorded. Its
 *     changes have no calls
 */
@SuppressWarnings("ArrayRecordComponent") // never changed or compared
public record FollowedOutcomes(List<String> senders, byte[] verdict) {

  static FollowedOutcomes of(LogEntry applied) {
    Recorded record = Recorded.of(applied);
    Verdict verdict = record == null ? Verdict.Empty.PASSED : withoutCalls(record.verdict());
    ByteBuffer bytes = ByteBuffer.allocate(verdict.size());
    verdict.writeTo(bytes);
    Packet packet =
        applied.kind() == EntryKind.HOSTED
            ? Envelope.decode(applied.payload()).entry().body().packet()
            : null;
    List<Letter> letters = packet == null ? List.of() : packet.letters();
    return new FollowedOutcomes(letters.stream().map(Letter::from).toList(), bytes.array());
  }

  private static Verdict withoutCalls(Verdict verdict) {
    if (!(verdict instanceof Verdict.Done done)) {
      return verdict;
    }
    List<Verdict.Run> runs = new ArrayList<>(done.runs().size());
    for (Verdict.Run run : done.runs()) {
      runs.add(new Verdict.Run(run.result(), Changes.withoutCalls(run.changes())));
    }
    return new Verdict.Done(runs);
  }

  List<Verdict.Run> runs() {
    return Verdict.read(ByteBuffer.wrap(verdict)) instanceof Verdict.Done done
        ? done.runs()
        : List.of();
  }

  /** Returns an upper bound of the size in a page, with the names of the fields. */
  public long bytes() {
    return 48L + verdict.length + senders.stream().mapToLong(key -> 8 + 3L * key.length()).sum();
  }
}

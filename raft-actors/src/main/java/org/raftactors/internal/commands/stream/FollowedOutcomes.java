package org.raftactors.internal.commands.stream;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.once.Envelope;
import org.raftactors.internal.core.once.Recorded;
import org.raftactors.internal.core.once.Verdict;
import org.raftactors.internal.core.post.Packet;

/**
 * What a {@link FollowedEntry} adds for a reader of outcomes.
 *
 * @param senders one for each command if any is a message, and otherwise none. It is null for the
 *     command of a caller
 * @param verdict an encoded {@link Verdict}, which has outcomes only if the entry was recorded. Its
 *     changes have no calls, and its direct messages stand there as further commands
 */
@SuppressWarnings("ArrayRecordComponent") // never changed or compared
public record FollowedOutcomes(List<@Nullable String> senders, byte[] verdict) {

  static FollowedOutcomes of(LogEntry applied) {
    Packet packet =
        applied.kind() == EntryKind.HOSTED
            ? Envelope.decode(applied.payload()).entry().body().packet()
            : null;
    List<@Nullable String> senders = new ArrayList<>(0);
    if (packet != null && packet.kind() == Packet.Kind.DELIVER) {
      packet.letters().forEach(letter -> senders.add(letter.from()));
    }
    Recorded record = Recorded.of(applied);
    Verdict verdict = record == null ? Verdict.Empty.PASSED : record.verdict();
    if (verdict instanceof Verdict.Done done) {
      List<Verdict.Run> runs = new ArrayList<>(done.runs());
      for (Verdict.Direct each : done.direct()) {
        senders.addAll(Collections.nCopies(runs.size() - senders.size(), null));
        senders.add(each.message().from());
        runs.add(each.run());
      }
      runs.replaceAll(run -> new Verdict.Run(run.result(), Changes.forStreams(run.changes())));
      verdict = new Verdict.Done(runs);
    }
    ByteBuffer bytes = ByteBuffer.allocate(verdict.size());
    verdict.writeTo(bytes);
    return new FollowedOutcomes(senders, bytes.array());
  }

  List<Verdict.Run> runs() {
    return Verdict.read(ByteBuffer.wrap(verdict)) instanceof Verdict.Done done
        ? done.runs()
        : List.of();
  }

  /** Returns an upper bound of the size in a page, with the names of the fields. */
  public long bytes() {
    return 48L
        + verdict.length
        + senders.stream().mapToLong(key -> 8 + (key == null ? 0 : 3L * key.length())).sum();
  }
}

package org.raftactors.internal.actor.log;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.raftactors.internal.commands.archive.CopiedLog;
import org.raftactors.internal.commands.archive.CopyLog;
import org.raftactors.internal.commands.archive.RoundDigests;
import org.raftactors.internal.commands.archive.WriteGate;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.codec.EntryPages;

/**
 * Answers the log archive's {@link CopyLog}, and knows what the archive holds of the log. It takes
 * no place from the streams. On the shell's thread only; nothing is durable.
 */
final class LogCopier {

  private static final long HOLD_NANOS = WriteGate.HOLD.toNanos();

  /** A page for another node should fit a frame of remoting. */
  private static final StepBound REMOTE_PAGE_BYTES =
      new StepBound("bytes in a remote page of the archive", 192 << 10, 1024);

  private static final StepBound LOCAL_PAGE_BYTES =
      new StepBound("bytes in a local page of the archive", 1 << 20, 512);

  private final ReplicaLog log;
  private RoundDigests digests = new RoundDigests();
  private long heldFrom = Long.MAX_VALUE;
  private long heldSince;
  private boolean reading;
  private boolean hasSnapshot;

  LogCopier(ReplicaLog log) {
    this.log = log;
  }

  void use(RoundDigests ofSeat) {
    digests = ofSeat;
  }

  void noteSnapshot() {
    hasSnapshot = true;
  }

  void receive(CopyLog request, long now) {
    long after = request.afterIndex();
    long base = log.terms().baseIndex();
    long applied = log.appliedIndex();
    if (reading || applied < base) {
      request.replyTo().tell(CopiedLog.NOT_NOW);
      return;
    }
    // A new archive does not begin with commands that a snapshot covers. They may be of any age,
    // and the present code need not read them.
    boolean isGap =
        after < base
            || (after == 0 && hasSnapshot)
            || (after <= applied && log.terms().termAt(after) != request.afterTerm());
    heldFrom = 1 + (isGap ? applied : after);
    heldSince = now;
    long last = Math.min(applied, request.upTo());
    if (isGap) {
      log.send(request, CopiedLog.of(CopiedLog.Outcome.GAP, log.baseAt(applied), 0, new byte[0]));
    } else if (after >= last) {
      request.replyTo().tell(CopiedLog.NOT_NOW.with(writesAt(request.upTo())));
    } else {
      reading = true;
      boolean isRemote = request.replyTo().path().address().hasGlobalScope();
      log.read(
          after + 1,
          last,
          Math.min(request.maxBytes(), isRemote ? REMOTE_PAGE_BYTES.get() : LOCAL_PAGE_BYTES.get()),
          entries -> found(request, entries));
    }
  }

  private void found(CopyLog request, List<LogEntry> entries) {
    reading = false;
    if (entries.isEmpty() || request.afterIndex() < log.terms().baseIndex()) {
      request.replyTo().tell(CopiedLog.NOT_NOW);
    } else {
      SnapshotBase end = log.baseAt(entries.get(entries.size() - 1).index());
      // The page is read again for each part, so a replica keeps nothing for an asker that is gone.
      byte[] page = EntryPages.encode(entries);
      int from = Math.min(request.offset(), page.length);
      // Only one entry can be much larger than was asked for.
      int length =
          entries.size() > 1
              ? page.length - from
              : Math.min(page.length - from, request.maxBytes());
      byte[] part = length == page.length ? page : Arrays.copyOfRange(page, from, from + length);
      log.send(
          request,
          CopiedLog.of(CopiedLog.Outcome.READ, end, page.length, part)
              .with(writesAt(request.upTo())));
    }
  }

  private CopiedLog.Writes writesAt(long index) {
    boolean isApplied = index <= log.appliedIndex();
    return new CopiedLog.Writes(isApplied, isApplied ? digests.at(index) : Optional.empty());
  }

  /** Returns the lowest index that is held, or {@link Long#MAX_VALUE}. */
  long heldFrom(long now) {
    return now - heldSince < HOLD_NANOS ? heldFrom : Long.MAX_VALUE;
  }
}

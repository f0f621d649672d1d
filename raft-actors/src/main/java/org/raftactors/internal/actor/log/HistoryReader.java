package org.raftactors.internal.actor.log;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.commands.history.HistoryPage;
import org.raftactors.internal.commands.history.HistoryPage.End;
import org.raftactors.internal.commands.history.HistoryScan;
import org.raftactors.internal.commands.history.ReadHistory;
import org.raftactors.internal.commands.reshape.Birth;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.once.Skipped;

/**
 * Answers {@link ReadHistory} from the applied entries. It holds no log, and takes no place from
 * the streams. On the shell's thread, which only hands entries over to a {@link HistoryScan} on a
 * thread that may block. Nothing is durable.
 */
final class HistoryReader {

  private static final int MOST_REQUESTS = 4;

  /** Bounds the wait for the end of the log, and then the scan. */
  private static final long PATIENCE = Duration.ofSeconds(2).toNanos();

  private final ReplicaBlueprint<?, ?, ?> blueprint;
  private final ReplicaLog log;
  private final List<Request> open = new ArrayList<>(0);

  HistoryReader(ReplicaBlueprint<?, ?, ?> blueprint, ReplicaLog log) {
    this.blueprint = blueprint;
    this.log = log;
  }

  void receive(ReadHistory asked) {
    if (open.size() == MOST_REQUESTS) {
      asked.refuse("is busy with other histories");
      return;
    }
    Request request = new Request(asked);
    open.add(request);
    if (asked.index() == 0) {
      log.confirm(request::confirmed);
    }
  }

  /** Begins the scans whose newest entry is applied, or that have waited long enough for it. */
  void wake() {
    if (!open.isEmpty()) {
      List.copyOf(open).forEach(Request::beginIfDue);
    }
  }

  void stop() {
    List.copyOf(open).forEach(request -> request.refuse("has stopped"));
  }

  private final class Request {
    private final ReadHistory asked;
    private final long askedAtMillis = blueprint.environment().clock().steadyMillis();
    private long awaited;
    private long since = now();
    private boolean lacksLeader;
    private boolean hasBegun;

    Request(ReadHistory asked) {
      this.asked = asked;
      this.awaited = asked.index() == 0 ? Long.MAX_VALUE : asked.index();
    }

    void confirmed(boolean success) {
      awaited = log.commitIndex();
      lacksLeader = !success;
    }

    void beginIfDue() {
      boolean lags = log.appliedIndex() < awaited;
      if (hasBegun || (lags && now() - since < PATIENCE)) {
        return;
      }
      hasBegun = true;
      since = now();
      if (lags && asked.index() != 0) {
        refuse("has not applied the entries of this page");
      } else {
        long newest = asked.index() == 0 ? log.appliedIndex() : asked.index();
        boolean mayLag = lags || lacksLeader;
        var scan = new HistoryScan(asked, blueprint.codecs().command(), newest, mayLag);
        if (asked.index() == 0 && !mayLag) {
          scan.coverUntil(askedAtMillis);
        }
        read(scan);
      }
    }

    private void read(HistoryScan scan) {
      HistoryPage page = scan.page(endBefore(scan.last()), now() - since >= PATIENCE);
      if (page == null) {
        long first = Math.max(scan.first(), log.knownAfter() + 1);
        log.read(first, scan.last(), HistoryScan.READ_BYTES, found -> take(scan, first, found));
      } else if (open.remove(this)) {
        log.send(asked, page);
      }
    }

    private void take(HistoryScan scan, long first, List<LogEntry> entries) {
      // The host may forget skipped entries at any time, so they are taken before the check.
      Skipped skipped = log.skipped();
      if (!open.contains(this)) {
        return;
      } else if (first <= log.knownAfter()) {
        read(scan);
      } else if (entries.isEmpty()) {
        refuse("cannot read its journal");
      } else {
        log.runAside(
            () -> scan.take(entries, skipped),
            failure -> {
              if (failure != null) {
                refuse("cannot read an entry up to " + scan.last() + " (" + failure + ")");
              } else if (open.contains(this)) {
                read(scan);
              }
            });
      }
    }

    void refuse(String reason) {
      if (open.remove(this)) {
        asked.refuse(reason);
      }
    }
  }

  private @Nullable End endBefore(long index) {
    long base = log.knownAfter();
    if (index > base) {
      return null;
    } else if (base == 0) {
      return End.START;
    }
    return base == Birth.SEED.index() && log.generationAt(base) > 1 ? End.SPLIT : End.COMPACTED;
  }

  private long now() {
    return blueprint.environment().clock().nanos();
  }
}

package org.raftactors.testkit.simulation.check;

import java.util.Arrays;
import java.util.List;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.RaftLog;
import org.raftactors.internal.core.log.TermRanges;
import org.raftactors.internal.core.write.Written;

/** Compares what replaying a journal gives with what is in memory. */
final class Replays {

  private Replays() {}

  static void check(ReplicaView replica, TermRanges replayed, Written written) {
    TermRanges inMemory = replica.log().terms();
    boolean same =
        replayed.lastIndex() == inMemory.lastIndex()
            && Arrays.equals(replayed.firstIndexes(), inMemory.firstIndexes())
            && Arrays.equals(replayed.terms(), inMemory.terms())
            && replica.core().hardState().equals(replica.durable().hardState())
            && replica.log().base().position().equals(replica.durable().base());
    if (!same || !areInMemory(replica.log(), written.entries())) {
      throw new Violation(
          Property.REPLAY,
          replica.id()
              + " has "
              + replica.log().last()
              + " and "
              + replica.core().hardState()
              + " in memory, but replaying gives "
              + replayed.last()
              + " and "
              + replica.durable().hardState()
              + ", or something else before that");
    }
  }

  private static boolean areInMemory(RaftLog log, List<LogEntry> written) {
    int evicted = 0;
    while (evicted < written.size() && written.get(evicted).index() < log.firstInMemory()) {
      evicted++;
    }
    if (evicted == written.size()) {
      return true;
    }
    long from = written.get(evicted).index();
    long to = written.get(written.size() - 1).index();
    return log.slice(from, to, Long.MAX_VALUE).equals(written.subList(evicted, written.size()));
  }
}

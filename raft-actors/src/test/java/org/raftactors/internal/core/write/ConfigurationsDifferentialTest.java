package org.raftactors.internal.core.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.log.RaftLog;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.ConfigurationFormat;
import org.raftactors.internal.core.membership.Configurations;

/**
 * The configurations of the log in memory, of the log that is replayed and of the journal's state,
 * against a search through a plain list of entries.
 */
@Tag("long")
class ConfigurationsDifferentialTest {

  private static final int OPERATIONS = 50_000;

  /** A log as a list of entries above a base. */
  private static final class Model {
    private final SplittableRandom random;
    private SnapshotBase base = SnapshotBase.initial(Configuration.ofVoters(replicas(1)));
    private final List<LogEntry> entries = new ArrayList<>();

    Model(SplittableRandom random) {
      this.random = random;
    }

    long baseIndex() {
      return base.position().index();
    }

    long last() {
      return baseIndex() + entries.size();
    }

    LogPosition position(long index) {
      return index == baseIndex() ? base.position() : entry(index).position();
    }

    private LogEntry entry(long index) {
      return entries.get((int) (index - baseIndex() - 1));
    }

    /** The index of the last configuration up to another index. */
    long inForceSince(long index) {
      long at = index;
      while (at > baseIndex() && entry(at).kind() != EntryKind.CONFIGURATION) {
        at--;
      }
      return at;
    }

    Configuration at(long index) {
      long stated = inForceSince(index);
      return stated == baseIndex() ? base.configuration() : entry(stated).configuration();
    }

    long draw(long from, long to) {
      return random.nextLong(from, to + 1);
    }

    List<LogEntry> cutAndAppend(long keep) {
      entries.subList((int) (keep - baseIndex()), entries.size()).clear();
      long term = position(keep).term() + random.nextInt(2);
      List<LogEntry> more = new ArrayList<>();
      for (long index = keep + 1; index <= keep + random.nextInt(6); index++) {
        boolean change = random.nextInt(4) == 0;
        Configuration members = Configuration.ofVoters(replicas(1 + random.nextInt(9)));
        byte[] bytes = change ? ConfigurationFormat.writeEntry(members) : new byte[1];
        EntryKind kind = change ? EntryKind.CONFIGURATION : EntryKind.COMMAND;
        more.add(new LogEntry(index, term, 0, kind, Payload.of(bytes)));
      }
      entries.addAll(more);
      return more;
    }

    void compact(long index) {
      SnapshotBase newBase = new SnapshotBase(position(index), at(index));
      entries.subList(0, (int) (index - baseIndex())).clear();
      base = newBase;
    }

    void install() {
      LogPosition position = new LogPosition(last() + draw(1, 5), position(last()).term() + 1);
      entries.clear();
      base = new SnapshotBase(position, Configuration.ofVoters(replicas(1 + random.nextInt(9))));
    }
  }

  private static List<ReplicaId> replicas(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(ReplicaId::new).toList();
  }

  @Test
  @DisplayName("66, 76: appended, cut, compacted, installed: what counts equals a plain list's")
  void configurations_equalASearchThroughAPlainList() {
    SplittableRandom random = new SplittableRandom(20_166);
    Model model = new Model(random);
    RaftLog live = RaftLog.empty(model.base);
    RaftLog replayed = RaftLog.empty(model.base);
    DurableState durable = DurableState.initial(model.base);
    for (int i = 0; i < OPERATIONS; i++) {
      int operation = random.nextInt(12);
      if (operation == 0) {
        model.install();
        live.resetTo(model.base);
      } else if (operation < 3) {
        model.compact(model.draw(model.baseIndex(), model.last()));
        live.compactTo(model.base);
      }
      long keep = operation < 6 ? model.draw(model.baseIndex(), model.last()) : model.last();
      LogPosition previous = model.position(keep);
      List<LogEntry> entries = model.cutAndAppend(keep);
      live.truncateAfter(keep);
      live.append(entries);
      HardState hardState = new HardState(i, null);
      Written event = new Written(hardState, model.base, previous, entries, model.baseIndex());
      event.replayInto(replayed, 200);
      durable = durable.after(event, i + 1L);
      compare(model, live.configurations(), "in memory, operation " + i);
      compare(model, replayed.configurations(), "replayed, operation " + i);
      compare(model, durable.configurations(), "durable, operation " + i);
    }
  }

  private static void compare(Model model, Configurations actual, String where) {
    long probe = model.draw(model.baseIndex(), model.last());
    assertThat(actual.latest()).as(where).isEqualTo(model.at(model.last()));
    assertThat(actual.latestIndex()).as(where).isEqualTo(model.inForceSince(model.last()));
    assertThat(actual.at(probe)).as(where).isEqualTo(model.at(probe));
    assertThat(actual.inForceSince(probe)).as(where).isEqualTo(model.inForceSince(probe));
  }
}

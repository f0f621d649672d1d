package org.raftactors.journal.internal.reading;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.Token;
import org.raftactors.journal.internal.connection.JournalCluster.Owner;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.JournalMachine;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.machine.Slices;
import org.raftactors.state.RowRange;

/**
 * The real state machine in partitions without Raft. Each partition keeps all its states, so that a
 * read can see a lagging replica, and all maps are kept, so that a request can take an old route.
 * Requests and answers pass through their codecs.
 */
public final class ModelPartitions {

  private static final JournalMachine MACHINE = new JournalMachine();
  private static final long FIRST_MILLIS = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

  private static final class Partition {
    final PartitionId id;
    final List<ModelState> history = new ArrayList<>();
    long logMillis;
    long skewMillis;

    Partition(PartitionId id, ModelState first) {
      this.id = id;
      history.add(first);
    }

    ModelState newest() {
      return history.get(history.size() - 1);
    }

    /** Adds a state, which the caller changes before anything reads it. */
    ModelState next() {
      history.add(newest().copy());
      return newest();
    }

    Token token(int index) {
      return new Token(id, history.get(index).generation, 1, index);
    }
  }

  private record Context(long index, long term, Instant timestamp) implements ApplyContext {
    @Override
    public RandomGenerator random() {
      return new SplittableRandom(index);
    }
  }

  private final List<Partition> all = new ArrayList<>();
  private final List<Partition> live = new ArrayList<>();
  private final List<List<Owner>> maps = new ArrayList<>();
  private long millis = FIRST_MILLIS;

  /** Makes partitions of equal size. */
  public ModelPartitions(int count) {
    for (int i = 0; i < count; i++) {
      ModelState state = new ModelState();
      state.from = i * Slices.COUNT / count;
      state.to = (i + 1) * Slices.COUNT / count;
      live.add(found(state));
    }
    publish();
  }

  /** Gives the n-th persistence id of a type that lies in a slice. */
  public static String idIn(String type, int slice, int n) {
    int found = 0;
    for (int i = 0; ; i++) {
      String id = type + "|" + Integer.toString(i, 36) + (char) ('0' + i % 61);
      if (Slices.of(id) == slice && found++ == n) {
        return id;
      }
    }
  }

  public void pass(long elapsedMillis) {
    millis += elapsedMillis;
  }

  public int count() {
    return live.size();
  }

  public int newestMap() {
    return maps.size() - 1;
  }

  public List<Owner> map(int version) {
    return maps.get(version);
  }

  public void skew(int place, long skewMillis) {
    live.get(place).skewMillis = skewMillis;
  }

  public ProposalResult<Answer> propose(Command command, int version) {
    Owner owner = route(command.slice(), version);
    Partition partition = partition(owner);
    if (!partition.newest().serves(owner)) {
      return ProposalResult.Rejected.of(RejectCause.RESHAPING, Duration.ZERO);
    }
    partition.logMillis = Math.max(partition.logMillis, millis + partition.skewMillis);
    int index = partition.history.size();
    var context = new Context(index, 1, Instant.ofEpochMilli(partition.logMillis));
    Answer answer = MACHINE.apply(context, copy(Command.CODEC, command), partition.next());
    return new ProposalResult.Committed<>(copy(Answer.CODEC, answer), partition.token(index));
  }

  /** Reads from a replica that lags by so many commands, as far as the level allows that. */
  public ReadResult<Answer> read(Query query, ReadLevel level, int version, int lag) {
    Owner owner = route(query.slice(), version);
    Partition partition = partition(owner);
    int newest = partition.history.size() - 1;
    int index = newest;
    if (level instanceof ReadLevel.Stale stale) {
      long least =
          stale
              .token()
              .map(at -> at.partition().equals(partition.id) ? at.index() : newest)
              .orElse(0L);
      index = (int) Math.max(least, newest - lag);
    }
    ModelState state = partition.history.get(index);
    if (!state.serves(owner)) {
      return ReadResult.Rejected.of(RejectCause.RESHAPING, Duration.ZERO);
    }
    Answer answer = MACHINE.query(copy(Query.CODEC, query), state);
    return new ReadResult.Answered<>(copy(Answer.CODEC, answer), partition.token(index));
  }

  /** Gives the letter of each row in an entity's slice, in the order of the rows. */
  public String rowsBeside(String id) {
    int slice = Slices.of(id);
    StringBuilder letters = new StringBuilder();
    partition(route(slice, newestMap()))
        .newest()
        .of(Slices.key(slice))
        .scan(RowRange.all().before("~"), Integer.MAX_VALUE)
        .forEach(row -> letters.append((char) row.nameBytes()[0]));
    return letters.toString();
  }

  /** Moves the slices from the cut on to a new partition. */
  public void split(int cut) {
    for (int place = 0; place < live.size(); place++) {
      Partition parent = live.get(place);
      if (!parent.newest().isSealed && parent.newest().from < cut && cut < parent.newest().to) {
        ModelState kept = parent.next();
        kept.generation++;
        ModelState moved = kept.copy();
        kept.to = cut;
        moved.from = cut;
        Partition child = found(moved);
        child.logMillis = parent.logMillis;
        live.add(place + 1, child);
        publish();
        return;
      }
    }
  }

  /** Closes a partition for a merge. */
  public void seal(int place) {
    if (!live.get(place).newest().isSealed) {
      ModelState state = live.get(place).next();
      state.generation++;
      state.isSealed = true;
    }
  }

  /** Lets a neighbor absorb each sealed partition, or opens it again. */
  public void endMerges(RandomGenerator random) {
    for (Partition source : List.copyOf(live)) {
      if (source.newest().isSealed) {
        int beside = live.indexOf(source) + (random.nextBoolean() ? 1 : -1);
        if (beside < 0 || beside >= live.size() || live.get(beside).newest().isSealed) {
          ModelState reopened = source.next();
          reopened.generation++;
          reopened.isSealed = false;
        } else {
          live.get(beside).next().absorb(source.newest());
          live.remove(source);
        }
      }
    }
    publish();
  }

  private Partition found(ModelState state) {
    all.add(new Partition(new PartitionId(all.size() + 1), state));
    return all.get(all.size() - 1);
  }

  private Partition partition(Owner owner) {
    return all.get((int) owner.partition().value() - 1);
  }

  private Owner route(int slice, int version) {
    return maps.get(version).stream()
        .filter(each -> each.slices().get(slice))
        .findFirst()
        .orElseThrow();
  }

  // The map learns the generation of a sealed partition only when its merge has ended.
  private void publish() {
    List<Owner> owners = new ArrayList<>();
    for (Partition partition : live) {
      ModelState state = partition.newest();
      BitSet slices = new BitSet();
      slices.set(state.from, state.to);
      owners.add(new Owner(partition.id, state.generation - (state.isSealed ? 1 : 0), slices));
    }
    maps.add(owners);
  }

  private static <T> T copy(Codec<T> codec, T value) {
    byte[] bytes = codec.encode(value);
    return codec.decode(bytes, 0, bytes.length);
  }
}

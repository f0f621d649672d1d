package org.raftactors.cluster.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.cluster.rows.DrivenReplica.ALL;
import static org.raftactors.cluster.rows.DrivenReplica.KEYS;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.KeyRange;
import org.raftactors.PlainCodecs;
import org.raftactors.SnapshotView;
import org.raftactors.cluster.rows.DrivenReplica.Request;
import org.raftactors.internal.commands.post.Declined;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.state.DiskState;
import org.raftactors.state.RowRange;
import org.raftactors.testkit.Operation;
import org.raftactors.testkit.internal.actors.Randoms;

/**
 * Drives one replica through what the actors' simulator lacks, and compares each answer with {@link
 * ShelvesModel}. It has atomic batches, refused entries, messages, large rows, and entries that
 * outgrow the heap. These meet splits, merges, snapshots and crashes at any point of a batch.
 */
final class DrivenRun {

  private static final int STEPS = 300;
  private static final List<String> SPECIAL_KEYS = List.of("a", "\ud800", "?", "k".repeat(130));

  /** A broken promise, or an exception of the adapter. */
  static final class Failure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Failure(String message, Throwable cause) {
      super(message, cause);
    }
  }

  private record Message(String from, String to, String command) {}

  /** The rows and messages of all keys, and the part of them that a split has given away. */
  private record State(ShelvesModel.State shelves, List<Message> sent, @Nullable Child child) {
    static final State EMPTY = new State(new ShelvesModel().initial(), List.of(), null);

    KeyRange owned() {
      return child == null ? ALL : child.rest;
    }
  }

  @SuppressWarnings("ArrayRecordComponent") // never changed or compared
  private record Child(KeyRange range, KeyRange rest, byte[] seed) {}

  private final RandomGenerator random;
  private final DrivenReplica replica;
  private final NavigableMap<Long, State> atBatchEnds = new TreeMap<>(Map.of(0L, State.EMPTY));
  private final List<Message> due = new ArrayList<>();
  private State state = State.EMPTY;
  private long durable;
  private int number;

  private DrivenRun(long seed) {
    this.random = new Randoms(seed).of("driven replica");
    this.replica = new DrivenReplica(random);
  }

  /** Throws if the adapter breaks a promise. */
  static void play(long seed) {
    DrivenRun run = new DrivenRun(seed);
    try {
      RowGuards.check(run.random);
      while (run.number < STEPS) {
        run.step();
      }
    } catch (Exception | AssertionError e) {
      throw new Failure("seed %d, request %d: %s".formatted(seed, run.number, e), e);
    }
  }

  private void step() throws Exception {
    applyEntries();
    switch (random.nextInt(16)) {
      case 0 -> crash();
      case 1, 2 -> reshape();
      default -> {
        endBatch();
        betweenBatches();
      }
    }
    compare();
  }

  private void betweenBatches() throws Exception {
    switch (random.nextInt(12)) {
      case 0 -> crash();
      case 1 -> {
        replica.restart(false);
        assertThat(replica.index()).as("the index after a stop").isEqualTo(atBatchEnds.lastKey());
        resume();
      }
      case 2 -> snapshot();
      case 3, 4 -> replica.idle();
      default -> query(request(false, new ArrayList<>()));
    }
  }

  private void applyEntries() {
    for (int left = random.nextInt(1, 4); left > 0; left--) {
      applyEntry();
    }
  }

  private void applyEntry() {
    List<Message> sent = new ArrayList<>();
    List<Request> commands =
        Stream.generate(() -> request(true, sent)).limit(random.nextInt(1, 4)).toList();
    ShelvesModel.Maps maps = new ShelvesModel.Maps(state.shelves, state.owned()::contains);
    List<Object> expected = new ArrayList<>();
    try {
      commands.forEach(command -> expected.add(command.apply(maps)));
      maps.throwIfRefused();
    } catch (KeyNotOwnedException refusal) {
      assertThatThrownBy(() -> replica.apply(commands)).isInstanceOf(KeyNotOwnedException.class);
      return;
    }
    String own = SPECIAL_KEYS.stream().filter(state.owned()::contains).findFirst().orElse(null);
    if (random.nextInt(8) == 0 && own != null) {
      List<Request> declined = new ArrayList<>(commands);
      declined.add(RowGuards.sendsTooMuch(own));
      assertThatThrownBy(() -> replica.apply(declined)).isInstanceOf(Declined.class);
      return;
    }
    assertThat(replica.apply(commands)).as("the results").isEqualTo(expected);
    due.addAll(sent);
    List<Message> all = Stream.concat(state.sent.stream(), sent.stream()).toList();
    state = new State(maps.state(), all, state.child);
  }

  /** Draws a request, and notes the messages that it sends. */
  private Request request(boolean writes, List<Message> sent) {
    number++;
    String key = SPECIAL_KEYS.get(random.nextInt(SPECIAL_KEYS.size()));
    if (writes && random.nextInt(8) == 0) {
      Message message = new Message(key, "to " + random.nextInt(3), "message " + number);
      sent.add(message);
      return on -> {
        on.of(key).send(message.to, message.command);
        return "";
      };
    } else if (writes && random.nextInt(8) == 0) {
      return putsALargeRow(key);
    } else if (random.nextInt(12) == 0) {
      return on -> hasNoRowsOrIsForeign(on, key);
    }
    while (true) {
      Operation<String, String> drawn = Shelves.wideLoad(false).next(random, number);
      if (drawn instanceof Operation.Command<String, String> command && writes) {
        return on -> new Shelves().query(command.command(), on);
      } else if (drawn instanceof Operation.Query<String, String> query) {
        return on -> new Shelves().query(query.query().replace(";tryToWrite", ""), on);
      }
    }
  }

  /** The sizes lie around those at which a length needs a further byte, or a buffer is full. */
  private Request putsALargeRow(String key) {
    String name = "n".repeat(random.nextBoolean() ? 1 : random.nextInt(126, 130));
    int size = List.of(2, 128, 256, 16_384).get(random.nextInt(4)) + random.nextInt(-2, 2);
    String value = String.valueOf(number).repeat(size).substring(0, size);
    return on -> {
      on.of(key).put(name, PlainCodecs.TEXT, value);
      return "";
    };
  }

  /** A request is refused even if it catches the exception. */
  private static boolean hasNoRowsOrIsForeign(DiskState on, String key) {
    try {
      return on.of(key).scan(RowRange.all(), 1).isEmpty();
    } catch (KeyNotOwnedException e) {
      return true;
    }
  }

  private void query(Request query) {
    ShelvesModel.Maps maps = new ShelvesModel.Maps(state.shelves, state.owned()::contains);
    Object expected;
    try {
      expected = query.apply(maps);
      maps.throwIfRefused();
    } catch (KeyNotOwnedException refusal) {
      assertThatThrownBy(() -> replica.machine().query(query))
          .isInstanceOf(KeyNotOwnedException.class);
      return;
    }
    assertThat(replica.machine().query(query)).as("an answer").isEqualTo(expected);
  }

  private void endBatch() {
    replica.endBatch();
    batchEnded();
  }

  private void batchEnded() {
    atBatchEnds.put(replica.index(), state);
    List<Letter> taken = replica.post().takeDue();
    if (taken != null) {
      assertThat(messagesOf(taken)).as("the messages for the relay").isEqualTo(due);
    }
    due.clear();
  }

  private static List<Message> messagesOf(List<Letter> letters) {
    return letters.stream()
        .map(it -> new Message(it.from(), it.to(), new String(it.body(), StandardCharsets.UTF_8)))
        .toList();
  }

  /** The boundary lies at a key or just after it, and either side may move. */
  private void reshape() throws Exception {
    if (state.child != null) {
      replica.merge(state.child.seed, state.child.range);
      state = new State(state.shelves, state.sent, null);
    } else {
      List<String> keys = random.nextBoolean() ? SPECIAL_KEYS : Shelves.KEYS;
      long boundary = KEYS.position(keys.get(random.nextInt(keys.size()))) + random.nextInt(2);
      KeyRange lower = new KeyRange(KEYS, 0, boundary == 0 ? 0 : boundary - 1);
      KeyRange upper = new KeyRange(KEYS, lower.last() + 1, -1);
      KeyRange moving = random.nextBoolean() ? lower : upper;
      KeyRange kept = moving.equals(lower) ? upper : lower;
      state =
          new State(
              state.shelves, state.sent, new Child(moving, kept, replica.split(kept, moving)));
    }
    batchEnded();
  }

  /**
   * A view keeps its state while the replica goes on. Writing the view makes that state durable.
   */
  private void snapshot() throws Exception {
    State frozen = state;
    var unused = replica.takeSpill();
    durable = replica.index();
    SnapshotView view = replica.machine().snapshot();
    if (random.nextBoolean()) {
      applyEntries();
      endBatch();
    }
    byte[] bytes = DrivenReplica.bytesOf(view);
    if (random.nextInt(3) == 0) {
      crash();
    } else {
      replica.restore(bytes);
      state = frozen;
      replica.own(state.owned());
      batchEnded();
    }
  }

  /** The rows must be those at the end of some batch. Rows that were spilled cost the record. */
  private void crash() throws Exception {
    replica.restart(true);
    long index = replica.index();
    assertThat(atBatchEnds).as("the ends of the batches").containsKey(index);
    if (!replica.takeSpill() || index > 0) {
      assertThat(index).as("the index after a crash").isGreaterThanOrEqualTo(durable);
    }
    byte[] digest = replica.machine().durableDigest();
    if (digest.length > 0) {
      assertThat(digest).as("the stored digest").isEqualTo(DrivenReplica.digestOf(index));
    }
    resume();
  }

  private void resume() {
    durable = replica.index();
    atBatchEnds.tailMap(durable, false).clear();
    state = atBatchEnds.lastEntry().getValue();
    replica.own(state.owned());
    due.clear();
  }

  /** Compares the clock, the ownership and the pages of keys, and now and then all stored data. */
  private void compare() {
    int limit = random.nextInt(1, 4);
    query(
        on -> {
          List<Object> seen = new ArrayList<>(List.of(on.clock()));
          Shelves.listKeys(on, limit, seen);
          return seen;
        });
    query(on -> SPECIAL_KEYS.stream().map(on::owns).toList());
    if (random.nextBoolean()) {
      query(DrivenRun::allRows);
      List<Letter> waiting = replica.post().scan(ALL, null, STEPS, Long.MAX_VALUE).letters();
      assertThat(messagesOf(waiting))
          .as("the waiting messages")
          .containsExactlyInAnyOrderElementsOf(
              state.sent.stream().filter(it -> state.owned().contains(it.from)).toList());
    }
  }

  private static List<String> allRows(DiskState on) {
    List<String> rows = new ArrayList<>();
    for (String key : on.keys(Integer.MAX_VALUE)) {
      on.of(key).scan(RowRange.all(), row -> rows.add(key + "/" + Shelves.text(row)));
    }
    return rows;
  }
}

package org.raftactors.state.internal.rows;

import static java.util.concurrent.CompletableFuture.completedStage;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.raftactors.Codec;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.KeyRange;
import org.raftactors.PlainCodecs;
import org.raftactors.internal.commands.post.Carrier;
import org.raftactors.internal.commands.post.OfflinePost;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.post.Posts;
import org.raftactors.internal.commands.post.Relay;
import org.raftactors.internal.commands.post.SendWindows;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.core.post.Packet.Kind;
import org.raftactors.state.DiskState;

/**
 * A recording sender and its real relay in virtual time, which counts their work. One state stands
 * for four target partitions. A command is a text or a number, so commands have two classes.
 */
final class StallScene implements Relay.Host, Carrier, AutoCloseable {

  static final long ROUND_TRIP_MILLIS = 2;

  private static final Codec<Object> COMMANDS =
      new Codec<>() {
        @Override
        public byte[] encode(Object command) {
          return PlainCodecs.TEXT.encode(command.toString());
        }

        @Override
        public Object decode(byte[] bytes, int offset, int length) {
          String text = PlainCodecs.TEXT.decode(bytes, offset, length);
          return Character.isDigit(text.charAt(0)) ? Integer.valueOf(text) : text;
        }
      };

  private record Event(long millis, long order, Runnable work) {}

  private final TestNode node = new TestNode();
  private final TestReplica target;
  private final Post targetPost;
  private final Posts shared;
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::millis).thenComparing(Event::order));
  private long order;
  private Relay relay;

  TestReplica sender;
  Post post;
  long now;

  Predicate<Letter> refuses = letter -> false;
  Predicate<String> isDown = key -> false;

  /** The numbers of the letters that have arrived, by their pairs. */
  final Map<List<String>, List<Long>> arrived = new HashMap<>();

  int arrivals;
  int entries;
  int failedEntries;

  StallScene(Posts shared) {
    this.shared = shared;
    target = new TestNode().startRecorder(context());
    targetPost = postOf(target);
    sender = node.startRecorder(context());
    post = postOf(sender);
    relay = new Relay(this, post, this, shared, new SendWindows(() -> 0, () -> {}), true, 1 << 20);
  }

  private static OfflinePost context() {
    return new OfflinePost(TestNode.context(1).spec(), () -> TestNode.KEYS, COMMANDS);
  }

  private static Post postOf(TestReplica replica) {
    return ((RowsMachine<?, ?, ?>) replica.machine).post();
  }

  /** Starts the sender again, without a relay. */
  void restart() {
    relay.close();
    sender.end().close();
    sender = node.startRecorder(context());
    post = postOf(sender);
    relay = new Relay(this, post, this, shared, new SendWindows(() -> 0, () -> {}), true, 1 << 20);
  }

  /** Lets the targets forget a pair whose last letter was sent at a time. */
  void raiseFloor(long millis) {
    Letter mark = new Letter("ended", "payee", 1, millis, 0, 1).inStage(Letter.Stage.ALONE, 0);
    targetPost.apply(target.nextEntry(), new Packet(Kind.DELIVER, List.of(mark)));
    targetPost.apply(target.nextEntry(), new Packet(Kind.FADE, List.of(mark)));
    target.end();
  }

  void takeOver() {
    post.takeDue();
    relay.batchEnded(null, backlog());
  }

  Post.Backlog backlog() {
    return Objects.requireNonNull(post.backlog());
  }

  int rowsRead() {
    return node.database.steps + node.database.gets;
  }

  /** Runs a caller's command as a recording leader does. */
  void run(Consumer<DiskState> command) {
    Changes changes = new Changes();
    var recorder = ((RowsMachine<?, ?, ?>) sender.machine).recorder();
    recorder.draft().run(sender.nextEntry(), TestReplica.step(command), true, changes);
    recorder.redo(sender.nextEntry(), changes.endCommand());
  }

  void send(String from, String to, Object command) {
    run(state -> state.of(from).send(to, command));
  }

  void endBatch() {
    sender.end();
    relay.batchEnded(post.takeDue(), backlog());
  }

  void pass(Duration time) {
    passUntil(() -> false, time);
  }

  /** Returns the milliseconds until the condition has held, or all of the time. */
  long passUntil(BooleanSupplier condition, Duration most) {
    long began = now;
    long end = now + most.toMillis();
    while (!condition.getAsBoolean()) {
      if (events.isEmpty() || events.element().millis > end) {
        now = end;
        break;
      }
      Event next = events.remove();
      now = next.millis;
      next.work.run();
    }
    return now - began;
  }

  int take(Packet packet) {
    boolean atTarget = packet.kind().isForTargets();
    List<Letter> letters = packet.letters();
    int verdict =
        Post.take(
            atTarget ? targetPost : post,
            (atTarget ? target : sender).nextEntry(),
            packet,
            place -> {
              if (refuses.test(letters.get(place))) {
                throw new KeyNotOwnedException("foreign");
              }
            });
    entries++;
    failedEntries += verdict == Post.DONE ? 0 : 1;
    if (verdict == Post.DONE && packet.kind() == Kind.DELIVER) {
      arrivals += letters.size();
      letters.forEach(
          each ->
              arrived.computeIfAbsent(each.pair(), any -> new ArrayList<>()).add(each.number()));
    }
    if (atTarget) {
      target.end();
    } else {
      endBatch();
    }
    return verdict;
  }

  private <T> CompletionStage<T> request(boolean isLost, Supplier<T> work) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    if (isLost) {
      after(Duration.ofSeconds(5), () -> answer.completeExceptionally(new IllegalStateException()));
    } else {
      after(Duration.ofMillis(ROUND_TRIP_MILLIS), () -> answer.complete(work.get()));
    }
    return answer;
  }

  @Override
  public CompletionStage<Integer> propose(String key, Body body) {
    Packet packet = Objects.requireNonNull(body.packet());
    return request(packet.kind().isForTargets() && isDown.test(key), () -> take(packet));
  }

  @Override
  public CompletionStage<List<Letter>> read(String key, Packet query) {
    return query.kind() == Kind.NEXT
        ? completedStage(post.query(query))
        : request(isDown.test(key), () -> targetPost.query(query));
  }

  @Override
  public KeyRange rangeOf(String key) {
    long within = -1L >>> 2;
    long position = TestNode.KEYS.position(key);
    return new KeyRange(TestNode.KEYS, position & ~within, position | within);
  }

  @Override
  public boolean isEven() {
    return true;
  }

  @Override
  public boolean leads() {
    return true;
  }

  @Override
  public long partition() {
    return 1;
  }

  @Override
  public long wallClockMillis() {
    return now;
  }

  @Override
  public void when(CompletionStage<Runnable> next) {
    var unused = next.thenAccept(work -> after(Duration.ZERO, work));
  }

  @Override
  public void after(Duration delay, Runnable next) {
    events.add(new Event(now + delay.toMillis(), order++, next));
  }

  @Override
  public void stalled(Letter letter, String reason) {}

  @Override
  public void close() {
    relay.close();
  }
}

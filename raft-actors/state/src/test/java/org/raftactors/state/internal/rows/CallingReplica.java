package org.raftactors.state.internal.rows;

import static org.raftactors.PlainCodecs.TEXT;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.KeyRange;
import org.raftactors.ReplicaSpec;
import org.raftactors.internal.commands.calls.CallKind;
import org.raftactors.internal.commands.calls.CallOutcome;
import org.raftactors.internal.commands.calls.PendingCall;
import org.raftactors.internal.commands.calls.StoredCalls;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.state.DiskState;

/**
 * A recording replica that makes calls, with the test in the place of its shell, its relay and its
 * handlers. A text is a request of the kind "mail", and a number of the kind "charge".
 */
final class CallingReplica implements Post.Context {

  static final KeyRange ALL = new KeyRange(TestNode.KEYS, 0, -1);

  final TestReplica replica;
  final RowsPost post;
  final StoredCalls calls;
  final Recorder recorder;

  Codec<String> commands = TEXT;
  private final long partition;

  CallingReplica(TestNode node, long partition) {
    this(node, partition, List.of(kind("mail", String.class), kind("charge", Long.class)));
  }

  CallingReplica(TestNode node, long partition, List<CallKind> kinds) {
    this.partition = partition;
    replica = node.startRecorder(this, kinds);
    post = ((RowsMachine<?, ?, ?>) replica.machine).post();
    recorder = ((RowsMachine<?, ?, ?>) replica.machine).recorder();
    calls = post.calls();
  }

  static CallKind kind(String name, Class<?> type) {
    return kind(name, type, Codec.of(type));
  }

  static CallKind kind(String name, Class<?> type, Codec<?> codec) {
    return new CallKind(
        name,
        type,
        codec,
        (call, request) -> CompletableFuture.completedFuture(null),
        1,
        Duration.ofSeconds(1));
  }

  /** Runs a command on a draft, and returns its result. */
  Object evaluate(Function<DiskState, Object> command, Changes changes) {
    TestNode.Step step = command::apply;
    return recorder.draft().run(replica.nextEntry(), step, replica.sender.isEmpty(), changes);
  }

  void commit(byte[] changes) {
    recorder.redo(replica.nextEntry(), changes);
    replica.end();
  }

  Object run(Function<DiskState, Object> command) {
    Changes changes = new Changes();
    Object result = evaluate(command, changes);
    commit(changes.endCommand());
    return result;
  }

  String call(String key, Object request) {
    return (String) run(state -> state.of(key).call(request));
  }

  String call(String key, Object request, long deadline, String late) {
    return (String) run(state -> state.of(key).call(request, Instant.ofEpochMilli(deadline), late));
  }

  void cancel(String key, String id) {
    run(TestReplica.step(state -> state.of(key).cancel(id)));
  }

  int answer(String key, String id, @Nullable String command) {
    Letter outcome = CallOutcome.letter(key, id, command == null ? null : TEXT.encode(command));
    return take(Objects.requireNonNull(CallOutcome.carrying(List.of(outcome)).packet()));
  }

  int take(Packet.Kind kind, List<Letter> letters) {
    return letters.isEmpty() ? Post.DONE : take(new Packet(kind, letters));
  }

  /** Applies a packet as it comes out of the log. */
  int take(Packet packet) {
    byte[] bytes = packet.encode();
    int verdict =
        Post.take(post, replica.nextEntry(), Packet.decode(bytes, 0, bytes.length), place -> {});
    replica.end();
    post.takeDue();
    return verdict;
  }

  List<Letter> waiting() {
    return post.scan(ALL, null, Integer.MAX_VALUE, Long.MAX_VALUE).letters();
  }

  /** Sends what is due, and delivers and settles all letters. Returns their commands. */
  List<String> arrivedAt(long now) {
    replica.millis = now;
    while (post.timetable().nextMillis() <= now) {
      take(Packet.Kind.DUE, post.timetable().findDue(now, HeapShare.of(1 << 20)));
    }
    List<Letter> letters = waiting();
    take(Packet.Kind.DELIVER, letters);
    take(Packet.Kind.SETTLE, letters);
    return letters.stream().map(it -> TEXT.decode(it.body(), 0, it.body().length)).toList();
  }

  List<PendingCall> pending() {
    return pending(0, -1);
  }

  List<PendingCall> pending(long first, long last) {
    List<PendingCall> all = new ArrayList<>();
    byte[] next = null;
    do {
      StoredCalls.Page page = calls.scan(first, last, next, 7);
      all.addAll(page.calls());
      next = page.next();
    } while (next != null);
    return all;
  }

  void countAll() {
    while (!post.isCounted()) {
      post.countMore();
    }
  }

  @Override
  public Codec<?> commands() {
    return commands;
  }

  @Override
  public void attach(Post letters, Recorder changes) {}

  @Override
  public ReplicaSpec spec() {
    return TestNode.context(partition).spec();
  }

  @Override
  public KeySpace keySpace() {
    return TestNode.KEYS;
  }

  @Override
  public void restart(Throwable cause) {
    throw new AssertionError(cause);
  }
}

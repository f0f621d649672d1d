package org.raftactors.internal.commands.calls.attempts;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.KeyRange;
import org.raftactors.PlainCodecs;
import org.raftactors.internal.commands.calls.CallKind;
import org.raftactors.internal.commands.calls.CallOutcome;
import org.raftactors.internal.commands.calls.PendingCall;
import org.raftactors.internal.commands.calls.StoredCall;
import org.raftactors.internal.commands.calls.StoredCalls;
import org.raftactors.internal.commands.post.Carrier;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.support.codec.ValueCheck;
import org.raftactors.internal.support.util.KeySpace;

/**
 * A partition whose calls are in a map. Its lock stands for the state machine's thread. Requests
 * and outcomes are texts.
 */
final class FakePartition implements StoredCalls, Carrier, CallSweep.Host {

  static final KeySpace KEYS = new KeySpace(1);
  private static final KeyRange ALL = new KeyRange(KEYS, 0, -1);

  /** The commands that have ended calls. */
  final List<String> outcomes = Collections.synchronizedList(new ArrayList<>());

  KeyRange range = ALL;
  Codec<String> commands = PlainCodecs.TEXT;
  Duration commitTime = Duration.ofMillis(2);
  Runnable beforeBatchEnds = () -> {};
  Predicate<String> refuses = key -> false;
  long logAheadMillis;
  long rowsRead;
  int requestsRead;
  int leastRequestBytes;
  int entries;
  boolean commits = true;
  boolean settles = true;
  boolean isCounted = true;
  boolean isOfNode;
  boolean isSwitchedOff;

  private final Attempts attempts;
  private final CallEnvironment environment;
  private final long number;
  private final List<CallKind> kinds;
  private final TreeMap<String, StoredCall> rows = new TreeMap<>();
  private final SortedMap<String, Long> counts = new TreeMap<>();
  private final Map<String, Integer> unsettled = new HashMap<>();
  private final Set<String> blocked = new HashSet<>();
  private AtomicBoolean leads = new AtomicBoolean();
  private @Nullable Listener listener;
  private @Nullable CallSweep sweep;
  private int made;
  private int refused;
  private long setAside;

  FakePartition(Attempts attempts, long number, CallKind... kinds) {
    this.attempts = attempts;
    this.environment = attempts.environment;
    this.number = number;
    this.kinds = List.of(kinds);
  }

  synchronized FakePartition lead() {
    depose();
    if (sweep != null) {
      sweep.close();
    }
    leads = new AtomicBoolean(true);
    var leader =
        new CallSweep.Leader(
            number,
            range,
            leads::get,
            this,
            isOfNode,
            isSwitchedOff,
            1 << 14,
            commands,
            ValueCheck.REFUSE);
    sweep = new CallSweep(attempts, this, leader, this);
    sweep.sawLogTime(logMillis());
    sweep.start();
    return this;
  }

  /** As in a real replica, nothing tells the sweep. */
  synchronized void depose() {
    leads.set(false);
  }

  /** Commits a change in a batch of its own. */
  synchronized void commit(Runnable change) {
    change.run();
    if (sweep != null && sweep.leads()) {
      sweep.sawLogTime(logMillis());
      sweep.batchEnded();
    }
  }

  long logMillis() {
    return environment.wallClockMillis() + logAheadMillis;
  }

  /** Makes a call whose request is its key. */
  PendingCall call(String kind, String key) {
    return call(kind, key, StoredCall.NO_DEADLINE);
  }

  synchronized PendingCall call(String kind, String key, long deadline) {
    byte[] request = (key + " ".repeat(leastRequestBytes)).getBytes(UTF_8);
    PendingCall call = new PendingCall(key, newId(), kind, KEYS.position(key), logMillis());
    commit(
        () -> {
          rows.put(addressOf(key, call.id()), new StoredCall(call, deadline, request, null));
          counts.merge(kind, 1L, Long::sum);
          if (listener != null) {
            listener.made(call);
          }
        });
    return call;
  }

  /** Like real ids, these are spread evenly, and have nothing to do with the order of the calls. */
  private String newId() {
    return HexFormat.of().toHexDigits(made++ * 0x9e3779b9) + "-" + number;
  }

  void callsOfOneKey(String kind, String key, int count) {
    for (int i = 0; i < count; i++) {
      call(kind, key);
    }
  }

  void calls(String kind, String prefix, int count) {
    for (int i = 0; i < count; i++) {
      call(kind, prefix + i);
    }
  }

  void cancel(PendingCall call) {
    commit(() -> end(call.key(), call.id()));
  }

  private @Nullable String end(String key, String id) {
    StoredCall row = rows.remove(addressOf(key, id));
    if (row == null) {
      return null;
    }
    counts.merge(row.call().kind(), -1L, Long::sum);
    if (listener != null) {
      listener.ended(row.call().kind(), id);
    }
    return row.call().kind();
  }

  void block(String key, boolean blocks) {
    commit(
        () -> {
          var unused = blocks ? blocked.add(key) : blocked.remove(key);
          Objects.requireNonNull(listener).keyChanged(key);
        });
  }

  void settleAll() {
    settles = true;
    commit(unsettled::clear);
  }

  /** Sets aside the unsettled outcomes of a kind, except for some. */
  void stallAllBut(String kind, int left) {
    commit(
        () -> {
          setAside += unsettled(kind) - left;
          unsettled.put(kind, left);
        });
  }

  synchronized int pending() {
    return rows.size();
  }

  private static String addressOf(String key, String id) {
    return HexFormat.of().toHexDigits(KEYS.position(key)) + id;
  }

  @Override
  public void soon(Runnable step) {
    after(Duration.ZERO, step);
  }

  @Override
  public void after(Duration delay, Runnable step) {
    var unused = environment.after(delay.toNanos(), () -> runAlone(step));
  }

  private synchronized void runAlone(Runnable step) {
    step.run();
  }

  @Override
  public KeyRange rangeOf(String key) {
    return ALL;
  }

  @Override
  public CompletionStage<Integer> propose(String key, Body body) {
    CompletableFuture<Integer> verdict = new CompletableFuture<>();
    List<Letter> letters = Objects.requireNonNull(body.packet()).letters();
    var unused =
        environment.after(
            commitTime.toNanos(),
            () -> {
              if (commits) {
                commit(
                    () -> {
                      apply(letters);
                      verdict.complete(Post.DONE);
                      beforeBatchEnds.run();
                    });
              } else {
                verdict.completeExceptionally(new IllegalStateException("no majority"));
              }
            });
    return verdict;
  }

  private void apply(List<Letter> letters) {
    entries++;
    for (Letter letter : letters) {
      String kind = end(letter.from(), letter.to());
      byte[] command = CallOutcome.commandOf(letter);
      if (kind != null && command != null) {
        outcomes.add(new String(command, UTF_8));
        unsettled.merge(kind, settles ? 0 : 1, Integer::sum);
        boolean isRefused = refuses.test(letter.from());
        refused = isRefused ? Math.min(MOST_REFUSED, refused + 1) : Math.max(0, refused - 1);
        setAside += isRefused ? 1 : 0;
      }
    }
  }

  @Override
  public CompletionStage<List<Letter>> read(String key, Packet query) {
    throw new UnsupportedOperationException();
  }

  @Override
  public List<CallKind> kinds() {
    return kinds;
  }

  @Override
  public boolean mayExist() {
    return made > 0;
  }

  @Override
  public void listen(@Nullable Listener next) {
    listener = next;
  }

  @Override
  public @Nullable StoredCall find(String key, String id) {
    rowsRead++;
    requestsRead++;
    return rows.get(addressOf(key, id));
  }

  @Override
  public Page scan(long first, long last, byte @Nullable [] from, int limit) {
    String start = from == null ? HexFormat.of().toHexDigits(first) : new String(from, UTF_8);
    List<PendingCall> page = new ArrayList<>();
    rowsRead++;
    for (var row : rows.subMap(start, HexFormat.of().toHexDigits(last) + "~").entrySet()) {
      if (page.size() == limit || page.size() * leastRequestBytes >= 1 << 20) {
        return new Page(page, row.getKey().getBytes(UTF_8));
      }
      rowsRead++;
      page.add(row.getValue().call());
    }
    return new Page(page, null);
  }

  @Override
  public byte[] placeOf(String key, String id) {
    return addressOf(key, id).getBytes(UTF_8);
  }

  @Override
  public SortedMap<String, Long> counts() {
    return isCounted ? counts : new TreeMap<>();
  }

  @Override
  public boolean areCounted() {
    return isCounted;
  }

  @Override
  public boolean isBlocked(String key) {
    return blocked.contains(key);
  }

  @Override
  public int unsettled(String kind) {
    return unsettled.getOrDefault(kind, 0);
  }

  @Override
  public int refused(String kind) {
    return refused;
  }

  @Override
  public long setAside(String kind) {
    return setAside;
  }
}

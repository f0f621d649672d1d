package org.raftactors.cluster.rows;

import static org.raftactors.cluster.rows.DrivenReplica.ALL;
import static org.raftactors.cluster.rows.DrivenReplica.KEYS;
import static org.raftactors.cluster.rows.PairHistory.check;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.KeyRange;
import org.raftactors.PlainCodecs;
import org.raftactors.internal.commands.post.Carrier;
import org.raftactors.internal.commands.post.PairSweep;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.post.Posts;
import org.raftactors.internal.commands.post.Relay;
import org.raftactors.internal.commands.post.SendWindows;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.core.post.Packet.Kind;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.state.DiskState;

/**
 * Runs real relays and sweeps over real rows, in virtual time. Requests are lost, delayed, and
 * repeated arbitrarily late. Deposed leaders go on with their old rows, and partitions restart,
 * split, merge and are restored. All commands have the same bytes, which is the worst case for the
 * hashes.
 */
final class ForgettingRun implements Carrier {

  /** The clocks and the restore of a run. */
  enum Mode {
    /** The clocks jump about, no step waits, and the restore is of one instant. */
    WILD,
    /** Like {@link #WILD}, but more pairs send at once, so that their resets share entries. */
    CROWD,
    /** The restored partitions differ by less than the quiet time, so the audit must be exact. */
    NEAR,
    /** They differ by any time, and still no letter may arrive twice. */
    FAR,
    /** Like {@link #FAR}, but the restored cluster is lost and restored, too. */
    TWICE;

    boolean isWild() {
      return this == WILD || this == CROWD;
    }

    boolean isFar() {
      return this == FAR || this == TWICE;
    }
  }

  private static final long QUIET = 8_000;
  private static final int STEPS = 150;
  private static final List<KeyRange> HALVES =
      List.of(new KeyRange(KEYS, 0, Long.MAX_VALUE), new KeyRange(KEYS, Long.MIN_VALUE, -1));
  private static final List<String> NAMES =
      HALVES.stream()
          .flatMap(
              half -> IntStream.range(0, 99).mapToObj(i -> "k" + i).filter(half::contains).limit(2))
          .toList();
  private static final List<String> WITH_ROWS = List.of(NAMES.get(0), NAMES.get(2));

  private record Event(long millis, long order, Runnable work) {}

  private record Proposal(String key, Packet packet) {}

  private record Backup(long millis, List<byte[]> halves, Map<PairHistory, List<Integer>> counts) {}

  private final SplittableRandom random;
  private final Mode mode;
  private final Map<List<String>, PairHistory> pairs = new LinkedHashMap<>();
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::millis).thenComparingLong(Event::order));
  private final List<Proposal> proposals = new ArrayList<>();
  private final List<Backup> backups = new ArrayList<>();
  private final List<Leader> leaders = new ArrayList<>();
  private final int clockSpread;
  private long cluster = 1;
  private long restoredAt;
  private long now;
  private long order;
  private boolean even = true;
  private boolean calm;
  int forgotten;
  int reopened;
  int reopenedTogether;

  ForgettingRun(long seed, Mode mode) {
    this.random = new SplittableRandom(seed);
    this.mode = mode;
    clockSpread = pick(List.of(2, 6, 60));
    for (int left = mode == Mode.CROWD ? 10 : random.nextInt(2, 5); left > 0; left--) {
      PairHistory history = new PairHistory(pick(NAMES), pick(NAMES));
      pairs.put(history.pair.pair(), history);
    }
  }

  private <T> T pick(List<T> items) {
    return items.get(random.nextInt(items.size()));
  }

  void play() throws Exception {
    for (KeyRange half : HALVES) {
      leaders.add(new Leader(newReplica(), half));
    }
    for (String key : WITH_ROWS) {
      ownerOf(key).run(state -> state.of(key).put("balance", PlainCodecs.TEXT, "0"));
    }
    int disaster = random.nextInt(STEPS / 4, STEPS * 3 / 4);
    for (int step = 0; step < (mode == Mode.TWICE ? 2 : 1) * STEPS; step++) {
      disturb(pick(List.copyOf(pairs.values())));
      pass(random.nextLong(QUIET / 2));
      if (leaders.size() == 2 && step >= disaster - (mode.isFar() ? 40 : 5)) {
        backUp();
        if (step >= disaster) {
          restore();
          disaster = mode == Mode.TWICE && cluster == 2 ? step + STEPS / 2 : Integer.MAX_VALUE;
        }
      }
      pairs.values().forEach(this::audit);
    }
    comeToRest();
  }

  private void disturb(PairHistory history) throws Exception {
    Letter pair = history.pair;
    Leader sender = ownerOf(pair.from());
    switch (random.nextInt(40)) {
      case 0, 1, 2, 3 -> sendWithOthers(history);
      case 4, 5 -> {
        sendWithOthers(history);
        Leader deposed = new Leader(restored(sender.snapshot()), sender.range);
        later(random.nextLong(8 * QUIET), deposed::close);
      }
      case 6 -> reshape();
      case 7 -> {
        sender.close();
        sender.replica.restart(false);
        leaders.set(leaders.indexOf(sender), new Leader(sender.replica, sender.range));
      }
      case 8 -> {
        take(new Proposal(pair.from(), new Packet(Kind.HOLD_FORGOTTEN, List.of(pair))));
      }
      case 9 -> history.refuses = true;
      case 10, 11, 12, 13 -> history.refuses = false;
      case 14, 15, 16, 17 -> resume(pair);
      default -> {
        for (int i = 0; i < 6 && !proposals.isEmpty(); i++) {
          take(
              proposals.get(
                  random.nextInt(Math.max(0, proposals.size() - (4 << i)), proposals.size())));
        }
      }
    }
  }

  private void resume(Letter pair) {
    take(new Proposal(pair.from(), new Packet(Kind.RESUME, List.of(pair))));
  }

  private void sendWithOthers(PairHistory history) {
    for (PairHistory each : pairs.values()) {
      if (each.equals(history) || (mode == Mode.CROWD && random.nextInt(3) == 0)) {
        send(each);
      }
    }
  }

  private void send(PairHistory history) {
    Letter pair = history.pair;
    ownerOf(pair.from()).run(state -> state.of(pair.from()).send(pair.to(), "pay"));
    Letter letter = ask(Kind.LAST_SENT, pair);
    check(ask(Kind.STALLS, pair).number() <= letter.number(), "a letter has passed a hold");
    history.send(letter);
  }

  private void audit(PairHistory history) {
    Letter mark = ask(Kind.MARKS, history.pair);
    Letter next = ask(Kind.NEXT, mark);
    boolean fits = next.follows(mark) || next.isTooOldFor(mark);
    check(fits || history.damaged, "the audit reports a sound pair");
    check(!fits || !history.damaged || mode.isFar(), "the audit misses a loss");
  }

  private void comeToRest() {
    calm = true;
    pairs.values().forEach(history -> history.refuses = false);
    pass(9 * QUIET);
    pairs.values().forEach(history -> resume(history.pair));
    pass(7 * QUIET);
    List.copyOf(proposals).forEach(this::take);
    for (PairHistory history : pairs.values()) {
      audit(history);
      Letter mark = ask(Kind.MARKS, history.pair);
      if (!even && ask(Kind.NEXT, mark).isTooOldFor(mark)) {
        check(ask(Kind.STALLS, mark).number() == 1, "no operator learns of an old letter");
        check(
            ask(Kind.NEXT, mark).sentAt() < restoredAt,
            "a letter from after the restore is doubted");
      } else if (!history.damaged) {
        check(history.received.equals(history.sent), "a letter never arrives");
        check(mark.number() + ask(Kind.LAST_SENT, mark).number() == 0, "a mark is left");
      }
    }
  }

  private DrivenReplica newReplica() {
    return new DrivenReplica(
        random.split(), () -> mode.isWild() ? random.nextInt(clockSpread) : now);
  }

  private DrivenReplica restored(byte[] snapshot) throws IOException {
    DrivenReplica replica = newReplica();
    replica.restore(snapshot);
    return replica;
  }

  private void reshape() throws Exception {
    List<Leader> before = List.copyOf(leaders);
    before.forEach(Leader::close);
    leaders.clear();
    DrivenReplica lower = before.get(0).replica;
    if (before.size() == 2) {
      lower.merge(before.get(1).snapshot(), HALVES.get(1));
      leaders.add(new Leader(lower, ALL));
    } else {
      byte[] seed = lower.split(HALVES.get(0), HALVES.get(1));
      leaders.add(new Leader(lower, HALVES.get(0)));
      leaders.add(new Leader(restored(seed), HALVES.get(1)));
    }
  }

  private void backUp() throws IOException {
    Map<PairHistory, List<Integer>> counts = new LinkedHashMap<>();
    pairs
        .values()
        .forEach(each -> counts.put(each, List.of(each.sent.size(), each.received.size())));
    backups.add(
        new Backup(now, List.of(leaders.get(0).snapshot(), leaders.get(1).snapshot()), counts));
  }

  /** The restored cluster has a new id, so no request of the old cluster reaches it. */
  private void restore() throws IOException {
    backups.removeIf(each -> mode == Mode.NEAR && now - each.millis >= QUIET);
    even = mode.isWild();
    Backup older = mode.isFar() ? pick(backups) : backups.get(0);
    Backup newer = even ? older : backups.get(backups.size() - 1);
    List<Backup> chosen = random.nextBoolean() ? List.of(older, newer) : List.of(newer, older);
    Stream.of(events, proposals, leaders).forEach(Collection::clear);
    backups.clear();
    restoredAt = ++now;
    cluster++;
    for (int half = 0; half < 2; half++) {
      leaders.add(new Leader(restored(chosen.get(half).halves.get(half)), HALVES.get(half)));
    }
    for (PairHistory each : pairs.values()) {
      for (int side = 0; side < 2; side++) {
        Backup backup = chosen.get(leaders.indexOf(ownerOf(each.pair.pair().get(side))));
        List<Long> letters = side == 0 ? each.sent : each.received;
        letters
            .subList(Objects.requireNonNull(backup.counts.get(each)).get(side), letters.size())
            .clear();
      }
      resume(each.pair); // A scan leaves out the letters of stalled pairs.
      Post sender = ownerOf(each.pair.from()).replica.post();
      each.damaged = mode.isFar() || each.hasLoss(sender.scan(ALL, null, 999, 1 << 20).letters());
    }
  }

  private Leader ownerOf(String key) {
    return leaders.get(leaders.get(0).range.contains(key) ? 0 : 1);
  }

  private Letter ask(Kind query, Letter pair) {
    Leader owner = ownerOf(query == Kind.MARKS ? pair.to() : pair.from());
    return owner.replica.post().query(new Packet(query, List.of(pair))).get(0);
  }

  private PairHistory historyOf(Letter letter) {
    return Objects.requireNonNull(pairs.get(letter.pair()));
  }

  private int take(Proposal proposal) {
    Leader owner = ownerOf(proposal.key);
    Packet packet = proposal.packet;
    int verdict =
        Post.take(
            owner.replica.post(),
            owner.replica.nextEntry(),
            packet,
            place -> {
              if (historyOf(packet.letters().get(place)).refuses) {
                throw new KeyNotOwnedException("foreign");
              }
            });
    if (verdict == Post.DONE && packet.kind() == Kind.DELIVER) {
      packet.letters().forEach(letter -> historyOf(letter).receive(letter));
    }
    reopened += verdict == Post.DONE && packet.kind() == Kind.RESET ? 1 : 0;
    reopenedTogether += verdict == Post.DONE && resetsSeveralPairs(packet) ? 1 : 0;
    owner.endBatch();
    return verdict;
  }

  private void later(long millis, Runnable work) {
    events.add(new Event(now + millis, order++, work));
  }

  private void pass(long millis) {
    long end = now + millis;
    while (!events.isEmpty() && events.element().millis <= end) {
      now = events.element().millis;
      events.remove().work.run();
    }
    now = end;
  }

  private long delay() {
    return 1 + random.nextLong(calm || random.nextInt(25) > 0 ? 200 : 4 * QUIET);
  }

  private <T> CompletionStage<T> request(Supplier<T> work) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    int fate = calm ? 2 : random.nextInt(20);
    if (fate < 2) {
      later(200, () -> answer.completeExceptionally(new IllegalStateException("timed out")));
    }
    if (fate > 0) {
      later(
          delay(),
          () -> {
            try {
              T result = work.get();
              later(delay(), () -> answer.complete(result));
            } catch (KeyNotOwnedException e) {
              answer.completeExceptionally(e);
            }
          });
    }
    return answer;
  }

  private static Packet overTheWire(Packet packet) {
    byte[] bytes = packet.encode();
    return Packet.decode(bytes, 0, bytes.length);
  }

  @Override
  public CompletionStage<Integer> propose(String key, Body body) {
    Proposal proposal = new Proposal(key, overTheWire(Objects.requireNonNull(body.packet())));
    if (proposal.packet.kind().forgets()) {
      for (Letter mark : proposal.packet.letters()) {
        long age = now - Math.max(mark.sentAt(), mark.since());
        check(!isMark(mark) || mode.isWild() || age >= QUIET, "a step comes before the quiet time");
      }
    }
    proposals.add(proposal);
    return request(() -> take(proposal));
  }

  private static boolean resetsSeveralPairs(Packet packet) {
    return packet.kind() == Kind.RESET && packet.letters().size() > 2;
  }

  private boolean isMark(Letter letter) {
    return letter.stage() != Letter.Stage.PROPOSER;
  }

  @Override
  public long cluster() {
    return cluster;
  }

  @Override
  public CompletionStage<List<Letter>> read(String key, Packet query) {
    return request(() -> ownerOf(key).replica.post().query(overTheWire(query)));
  }

  @Override
  public KeyRange rangeOf(String key) {
    return leaders.size() == 2 ? ownerOf(key).range : ALL;
  }

  @Override
  public boolean isEven() {
    return even;
  }

  private static Posts newPosts() {
    try {
      var make = Posts.class.getDeclaredConstructor(HeapShare.class, LongSupplier.class);
      make.setAccessible(true);
      return make.newInstance(HeapShare.of(1 << 20), (LongSupplier) () -> 0);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("the constructor of Posts has changed", e);
    }
  }

  /** A replica that believes that it leads. */
  private final class Leader implements Relay.Host, PairSweep.Host {
    final DrivenReplica replica;
    final KeyRange range;
    private final long id = random.nextLong();
    private final Relay relay;
    private final PairSweep sweep;
    private boolean closed;

    Leader(DrivenReplica replica, KeyRange range) {
      this.replica = replica;
      this.range = range;
      replica.own(range);
      Posts shared = newPosts();
      Carrier carrier = ForgettingRun.this;
      relay =
          new Relay(
              this,
              replica.post(),
              carrier,
              shared,
              new SendWindows(() -> 0, () -> {}),
              true,
              1 << 16);
      sweep =
          new PairSweep(this, replica.post(), carrier, shared, Duration.ofMillis(QUIET), 1 << 16);
      sweep.start(PairSweep.Progress.NONE);
      later(0, this::scan);
    }

    private void scan() {
      if (!closed) {
        relay.batchEnded(null, backlog());
      }
    }

    private Post.Backlog backlog() {
      return Objects.requireNonNullElse(replica.post().backlog(), Post.Backlog.NONE);
    }

    void run(Consumer<DiskState> command) {
      replica.apply(
          List.of(
              state -> {
                command.accept(state);
                return "";
              }));
      endBatch();
    }

    void endBatch() {
      replica.endBatch();
      relay.batchEnded(replica.post().takeDue(), backlog());
    }

    byte[] snapshot() throws IOException {
      return DrivenReplica.bytesOf(replica.machine().snapshot());
    }

    void close() {
      closed = true;
      relay.close();
      sweep.close();
    }

    @Override
    public boolean leads() {
      return true;
    }

    @Override
    public long partition() {
      return id;
    }

    @Override
    public long wallClockMillis() {
      return mode.isWild() ? now + 2 * QUIET : now;
    }

    @Override
    public long nanos() {
      return Duration.ofMillis(now).toNanos();
    }

    @Override
    public void fellBehind(Duration lasted) {
      check(!calm || lasted.toMinutes() < 10, "a pass never ends");
    }

    @Override
    public void keptUp() {}

    @Override
    public void when(CompletionStage<Runnable> next) {
      var unused = next.thenAccept(work -> later(0, work));
    }

    @Override
    public void after(Duration delay, Runnable next) {
      later(delay.toMillis(), next);
    }

    @Override
    public void resumeSweepAfter(Duration delay, Runnable next) {
      after(delay, next);
    }

    @Override
    public void forgot(int count) {
      forgotten += count;
    }

    /** A deposed relay may report a letter that has arrived meanwhile, which stalls nothing. */
    @Override
    public void stalled(Letter letter, String reason) {
      PairHistory history = historyOf(letter);
      check(
          reason.contains("refused")
              || (reason.contains("so old") && !even)
              || history.damaged
              || letter.hash() == 0
              || history.received.contains(letter.hash()),
          "a sound pair has stalled");
    }
  }
}

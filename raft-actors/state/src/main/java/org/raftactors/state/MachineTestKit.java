package org.raftactors.state;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codecs;
import org.raftactors.StateMachine;
import org.raftactors.internal.commands.calls.CallKind;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.support.codec.ValueCheck;
import org.raftactors.internal.support.codec.bounded.CodecCalls;
import org.raftactors.state.internal.simulation.RuleCheck;
import org.raftactors.state.internal.simulation.SimulatedStore;
import org.raftactors.state.internal.storage.MemoryDisk;
import org.raftactors.state.internal.views.Entries;
import org.raftactors.testkit.internal.actors.LocalCalls;
import org.raftactors.testkit.internal.actors.LocalPartition;
import org.raftactors.testkit.internal.actors.Mistake;
import org.raftactors.testkit.internal.actors.OfflineStorage;

/**
 * Runs a {@link DiskMachine} in a unit test, on the calling thread and in virtual time. It needs no
 * actor system and no directory, and need not be closed. It is not thread-safe.
 *
 * <pre>{@code
 * var kit = MachineTestKit.of(CODECS, new Warehouse());
 * kit.run(new Receive("bolt", 10));
 * kit.run(new Place("order-17", List.of(new Line("bolt", 2))));
 * kit.advance(Duration.ofMinutes(15));
 * assertEquals(new Stock(10, 0, 0), kit.query(new GetStock("bolt")));
 * }</pre>
 *
 * <p>The kit runs the code of {@link StateStore#recording} on a store in memory. Commands, queries,
 * results and rows all pass through their codecs, and must come back unchanged. They and the keys
 * must also keep the limits {@code raft-actors.codecs.max-depth} and {@code max-key-bytes}, which
 * the kit takes from {@code application.conf}.
 *
 * <p>An exception of the machine reaches the test unchanged, and its command has no effect. If a
 * message or a scheduled command throws, the call that delivers it ends with that exception. As in
 * a cluster, its sender's writes stay, and it holds back the later messages between its two keys.
 * Later calls offer it again, but do not throw its exception again.
 *
 * <p>A machine that {@linkplain Rows#call(Object) calls other systems} needs handlers, which you
 * give to {@link #with}.
 *
 * <p>As in a cluster, some messages are applied together with the command that sends them, and
 * others later. The kit chooses at random, but alike in each run of a test. So messages of
 * different pairs of keys arrive in any order, and a message that throws may be run twice.
 *
 * <p>Successive commands see the same {@code context.index()}, as those of a batch or a delivery do
 * in a cluster, and the same {@code context.timestamp()} until {@link #advance} is called.
 *
 * <p>Each request runs as if its key were alone in its partition. Touching a second key is an
 * {@link AssertionError}, unless the request got that key from {@link DiskState#keys} or {@link
 * DiskState#keysAfter}. So is a chain of more than 100,000 messages at one instant.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
public final class MachineTestKit<C, Q, R> {

  private static final Instant LATEST = Instant.parse("9999-12-31T23:59:59Z");

  /** The state under one build and its handlers. */
  private record Running<C, Q, R>(
      LocalPartition<C, Q, R> partition, LocalCalls calls, MemoryDisk disk) {}

  private final Codecs<C, Q, R> codecs;
  private final DiskMachine<C, Q, R> machine;

  /** Null once a deployment has passed the state on to another kit. */
  private @Nullable Running<C, Q, R> running;

  private final Set<Letter> thrown = new HashSet<>();
  private final SplittableRandom paths = new SplittableRandom(1);
  private boolean paused;

  private MachineTestKit(Codecs<C, Q, R> codecs, DiskMachine<C, Q, R> machine) {
    this.codecs = codecs;
    this.machine = new RuleCheck<>(codecs, Objects.requireNonNull(machine, "machine"), false);
  }

  private Running<C, Q, R> start(
      List<CallKind> kinds, Function<StateMachine<C, Q, R>, LocalPartition<C, Q, R>> begin) {
    var store = SimulatedStore.recording(machine, kinds, 0);
    var partition = begin.apply(new OfflineStorage<>(store, codecs).create());
    partition.chooseDirect(message -> !paused && paths.nextBoolean());
    return new Running<>(partition, new LocalCalls(partition), store.disk());
  }

  private void takeOver(Running<?, ?, ?> before, List<CallKind> kinds) {
    var next = start(kinds, rows -> before.partition().copyTo(codecs, rows));
    next.calls().takeOver(before.calls());
    running = next;
  }

  /**
   * Makes a kit without rows, whose time begins at the present time of day.
   *
   * @param codecs of the state machine
   * @param machine the state machine
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @return the kit
   */
  public static <C, Q, R> MachineTestKit<C, Q, R> of(
      Codecs<C, Q, R> codecs, DiskMachine<C, Q, R> machine) {
    return of(codecs, machine, Instant.now());
  }

  /**
   * Makes a kit without rows, whose times and random numbers are the same in each run of a test.
   *
   * @param codecs of the state machine
   * @param machine the state machine
   * @param start the time of the first command, in the years 1970 to 9999
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @return the kit
   */
  public static <C, Q, R> MachineTestKit<C, Q, R> of(
      Codecs<C, Q, R> codecs, DiskMachine<C, Q, R> machine, Instant start) {
    if (start.isBefore(Instant.EPOCH) || start.isAfter(LATEST)) {
      throw new IllegalArgumentException("start = " + start + ": must be from 1970 to 9999");
    }
    var kit = new MachineTestKit<>(codecs, machine);
    kit.running =
        kit.start(
            List.of(), rows -> new LocalPartition<>(codecs, rows, start.toEpochMilli(), limits()));
    return kit;
  }

  /**
   * Gives this kit the handlers for calls, in place of any earlier handlers. They run on the test's
   * thread, one at a time and in the order of their calls.
   *
   * <p>A call is attempted before {@link #run} returns, and its outcome is delivered like a
   * message. If the handler throws an exception, the call stays {@linkplain #pendingCalls pending}.
   * It is attempted again at the start of each {@link #advance}, and during it after pauses that
   * double from 200 ms, so that a year takes only some dozen attempts. A longer advance also
   * attempts it at its end, and shortly before its deadline. No call of a key is attempted while a
   * command that the key has got from itself throws.
   *
   * <p>If a handler returns a stage, the test may complete it later, from any thread. The outcome
   * arrives when the kit next runs, queries or advances. The stage is cancelled when {@link
   * #advance} reaches its timeout or the call's deadline.
   *
   * <p>An {@link Error} of a handler, such as a failed assertion, reaches the test. An outcome that
   * names another key, or that its codec refuses, is an {@link AssertionError}. So is an exception
   * that means a bug: {@link NullPointerException}, {@link ClassCastException}, {@link
   * IndexOutOfBoundsException} or {@link java.util.NoSuchElementException}.
   *
   * @param calls the handlers. They get the pending calls at once, unless messages are paused. The
   *     stages of earlier handlers are ignored from now on
   * @return this kit
   * @throws AssertionError if a pending call would have no handler, or could not be decoded
   */
  public MachineTestKit<C, Q, R> with(Calls<C> calls) {
    takeOver(running(), Objects.requireNonNull(calls, "calls").kinds());
    deliverAll();
    return this;
  }

  /** Other settings may stay unresolved, because a test lacks the variables of production. */
  private static ValueCheck limits() {
    Config own =
        ConfigFactory.defaultOverrides()
            .withFallback(ConfigFactory.defaultApplication())
            .resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true));
    Config defaults = ConfigFactory.defaultReference().withOnlyPath("raft-actors.codecs");
    return ValueCheck.of(own.withFallback(defaults));
  }

  /**
   * Deploys another build, whose types may differ. It takes over the rows, the scheduled commands,
   * the waiting messages with their numbers, the log index and the time. Messages that have thrown
   * are offered to it at once, unless messages are paused.
   *
   * <p>As a node does after its start, this decodes all commands that wait. Rows are decoded only
   * when the machine reads them, so query them afterwards. If this method throws, nothing is
   * deployed, and this kit goes on.
   *
   * @param codecs of the new build
   * @param machine of the new build
   * @param <C2> its commands
   * @param <Q2> its queries
   * @param <R2> its results
   * @return the kit of the new build. All later calls of this kit throw an {@link
   *     IllegalStateException}
   * @throws AssertionError if the codecs cannot read a scheduled command or a waiting message, or
   *     name another key for it than its target, or if calls are pending. The new kit has no
   *     handlers for calls
   */
  public <C2, Q2, R2> MachineTestKit<C2, Q2, R2> deploy(
      Codecs<C2, Q2, R2> codecs, DiskMachine<C2, Q2, R2> machine) {
    return deploy(codecs, machine, List.of());
  }

  /**
   * Deploys another build as {@link #deploy(Codecs, DiskMachine)} does, with handlers for its
   * calls. They take over the pending calls, as after {@link #with}.
   *
   * @param codecs of the new build
   * @param machine of the new build
   * @param calls of the new build
   * @param <C2> its commands
   * @param <Q2> its queries
   * @param <R2> its results
   * @return the kit of the new build
   * @throws AssertionError also if a pending call would have no handler, or could not be decoded
   */
  public <C2, Q2, R2> MachineTestKit<C2, Q2, R2> deploy(
      Codecs<C2, Q2, R2> codecs, DiskMachine<C2, Q2, R2> machine, Calls<C2> calls) {
    return deploy(codecs, machine, Objects.requireNonNull(calls, "calls").kinds());
  }

  private <C2, Q2, R2> MachineTestKit<C2, Q2, R2> deploy(
      Codecs<C2, Q2, R2> codecs, DiskMachine<C2, Q2, R2> machine, List<CallKind> kinds) {
    var next = new MachineTestKit<>(codecs, machine);
    next.takeOver(running(), kinds);
    next.partition().checkWaitingCommands();
    next.paused = paused;
    next.thrown.addAll(thrown);
    next.deliverAll();
    running = null;
    return next;
  }

  private Running<C, Q, R> running() {
    if (running == null) {
      throw new IllegalStateException(
          "this kit has been replaced by a deployment: use the kit that deploy has returned");
    }
    return running;
  }

  private LocalPartition<C, Q, R> partition() {
    return running().partition();
  }

  /** Returns the calls after delivering the outcomes of the stages that the test has completed. */
  private LocalCalls answeredCalls() {
    if (running().calls().hasAnswers()) {
      deliverAll();
    }
    return running().calls();
  }

  /**
   * Runs a command, and then delivers messages, due commands and the outcomes of calls until none
   * is left.
   *
   * @param command the command of a caller
   * @return its result
   */
  public R run(C command) {
    answeredCalls();
    R result = partition().run(Objects.requireNonNull(command, "command"));
    deliverAll();
    return result;
  }

  /**
   * Answers a query.
   *
   * @param query the query
   * @return its answer
   */
  public R query(Q query) {
    answeredCalls();
    return partition().query(Objects.requireNonNull(query, "query"));
  }

  /**
   * Answers a search as {@code RaftClient.find} does, by running the view's function on all rows.
   * Whatever would stop the view is thrown here.
   *
   * @param view any view of this machine's rows
   * @param search selects the terms and the page
   * @param <V> the type of the rows
   * @return the page
   */
  public <V> ViewPage<V> find(RaftView<V> view, Search search) {
    answeredCalls();
    RowRange range = search.entries();
    NavigableMap<byte[], ViewPage.Found<V>> all = new TreeMap<>(Arrays::compareUnsigned);
    for (var row : partition().rows(RowRange.bytesOf(view.prefix()))) {
      V value = CodecCalls.decode(view.codec(), row.value());
      byte[] terms = view.storedTermsOf(value);
      var unused = Entries.checkedWeight(row.place(), terms, row.value().length);
      for (byte[] entry : Entries.namesOf(row.place(), terms)) {
        all.put(entry, new ViewPage.Found<>(row.key(), Entries.rowNameOf(entry), value));
      }
    }
    all.headMap(range.start()).clear();
    range.end().ifPresent(end -> all.tailMap(end).clear());
    var ordered = range.isDescending() ? all.descendingMap() : all;
    List<byte[]> page = ordered.keySet().stream().limit(search.pageSize()).toList();
    return new ViewPage<>(
        page.stream().map(all::get).toList(),
        page.size() < all.size() ? Optional.of(Entries.tokenOf(page.getLast())) : Optional.empty());
  }

  /**
   * {@return the requests of the calls that have not ended, in the order in which they were made}
   */
  public List<Object> pendingCalls() {
    return answeredCalls().requests();
  }

  /**
   * {@return the exception of the latest attempt that has failed, at any call} It is a {@link
   * java.util.concurrent.TimeoutException} if the handler's stage has not completed in time.
   */
  public Optional<Throwable> lastCallFailure() {
    return answeredCalls().lastFailure();
  }

  /** {@return the time that the next command sees, which only {@link #advance} changes} */
  public Instant now() {
    return Instant.ofEpochMilli(partition().millis());
  }

  /**
   * Lets time pass. Each scheduled command runs at its own time, also if it was scheduled on the
   * way. If one throws, the time stays there. Calls that have failed are {@linkplain #with
   * attempted again}.
   *
   * @param time not negative; counts in whole milliseconds
   * @throws AssertionError after some seconds, if commands keep scheduling themselves by the real
   *     clock instead of {@code context.timestamp()}
   */
  public void advance(Duration time) {
    if (time.isNegative() || time.compareTo(Duration.between(now(), LATEST)) > 0) {
      throw new IllegalArgumentException(
          "time = " + time + ": must not be negative, or lead beyond the year 9999");
    }
    long end = partition().millis() + time.toMillis();
    answeredCalls().timePassesUntil(end);
    deliverAll();
    var realClock = new RealClockWatch(() -> Instant.now().toEpochMilli());
    while (partition().millis() < end) {
      long next = Math.min(end, partition().nextDue());
      long ofCalls = paused ? Long.MAX_VALUE : running().calls().nextMillis();
      if (next < end && next <= ofCalls && realClock.isFollowedBy(next)) {
        throw new Mistake(
            "advance would take as long in reality, because commands keep scheduling themselves by"
                + " the real clock. Compute their times from context.timestamp(), and not from"
                + " Instant.now(). The last command was "
                + partition().lastDelivered(),
            null);
      }
      partition().advanceTo(Math.min(next, ofCalls));
      deliverAll();
    }
  }

  /**
   * Keeps messages and due commands on their way until {@link #resumeMessages}, so that a test can
   * run a command before they arrive. A command that has become due meanwhile cannot be cancelled
   * any more. No call is attempted meanwhile, and no outcome is stored, but deadlines pass.
   */
  public void pauseMessages() {
    var unused = partition();
    paused = true;
  }

  /** Delivers what {@link #pauseMessages} has held back, and all later messages at once. */
  public void resumeMessages() {
    paused = false;
    deliverAll();
  }

  private void deliverAll() {
    boolean any;
    do {
      partition().sendDue();
      any = false;
      List<Letter> waiting = paused ? List.of() : partition().waiting();
      for (Letter letter : waiting) {
        any |= partition().isNext(letter) && deliver(letter);
      }
      if (!any && !paused) { // So all of these letters are held back.
        any = running().calls().proceed(key -> waiting.stream().anyMatch(it -> isOwn(it, key)));
      }
      running().disk().flush();
    } while (any);
  }

  private static boolean isOwn(Letter letter, String key) {
    return letter.from().equals(key) && letter.to().equals(key);
  }

  private boolean deliver(Letter letter) {
    try {
      partition().deliver(letter);
      return true;
    } catch (Exception e) {
      if (thrown.add(letter.mark())) {
        throw e;
      }
      return false;
    }
  }
}

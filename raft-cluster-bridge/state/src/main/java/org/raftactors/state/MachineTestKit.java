package org.raftactors.state;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codecs;
import org.raftactors.StateMachine;
import org.raftactors.codec.ValueCheck;
import org.raftactors.core.post.Letter;
import org.raftactors.state.simulation.RuleCheck;
import org.raftactors.state.simulation.SimulatedStore;
import org.raftactors.state.storage.MemoryDisk;
import org.raftactors.testkit.actors.LocalPartition;
import org.raftactors.testkit.actors.Mistake;
import org.raftactors.testkit.actors.OfflineStorage;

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

  /** Null once a deployment has passed the state on to another kit. */
  private @Nullable LocalPartition<C, Q, R> partition;

  private final Set<Letter> thrown = new HashSet<>();
  private final MemoryDisk disk;
  private boolean paused;

  private MachineTestKit(
      Codecs<C, Q, R> codecs,
      DiskMachine<C, Q, R> machine,
      Function<StateMachine<C, Q, R>, LocalPartition<C, Q, R>> begin) {
    var checked = new RuleCheck<>(codecs, Objects.requireNonNull(machine, "machine"), false);
    var store = new SimulatedStore.Recording<>(checked).apply(0);
    this.disk = store.disk();
    this.partition = begin.apply(new OfflineStorage<>(store, codecs).create());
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
    return new MachineTestKit<>(
        codecs,
        machine,
        rows -> new LocalPartition<>(codecs, rows, start.toEpochMilli(), limits()));
  }

  /** Other settings may stay unresolved, because a test lacks the variables of production. */
  private static ValueCheck limits() {
    Config own =
        ConfigFactory.defaultOverrides()
            .withFallback(ConfigFactory.defaultApplication())
            .resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true));
    Config defaults = ConfigFactory.defaultReference().withOnlyPath("raft-actors.codecs");
    return ValueCheck.of(own.withFallback(defaults)).withRefusals(true);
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
   *     name another key for it than its target
   */
  public <C2, Q2, R2> MachineTestKit<C2, Q2, R2> deploy(
      Codecs<C2, Q2, R2> codecs, DiskMachine<C2, Q2, R2> machine) {
    var next = new MachineTestKit<>(codecs, machine, rows -> partition().copyTo(codecs, rows));
    next.partition().checkWaitingCommands();
    next.paused = paused;
    next.thrown.addAll(thrown);
    next.deliverAll();
    partition = null;
    return next;
  }

  private LocalPartition<C, Q, R> partition() {
    if (partition == null) {
      throw new IllegalStateException(
          "this kit has been replaced by a deployment: use the kit that deploy has returned");
    }
    return partition;
  }

  /**
   * Runs a command, and then delivers messages and due commands until none is left.
   *
   * @param command the command of a caller
   * @return its result
   */
  public R run(C command) {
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
    return partition().query(Objects.requireNonNull(query, "query"));
  }

  /** {@return the time that the next command sees, which only {@link #advance} changes} */
  public Instant now() {
    return Instant.ofEpochMilli(partition().millis());
  }

  /**
   * Lets time pass. Each scheduled command runs at its own time, also if it was scheduled on the
   * way. If one throws, the time stays there.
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
    deliverAll();
    var realClock = new RealClockWatch(() -> Instant.now().toEpochMilli());
    while (partition().millis() < end) {
      long next = Math.min(end, partition().nextDue());
      if (next < end && realClock.isFollowedBy(next)) {
        throw new Mistake(
            "advance would take as long in reality, because commands keep scheduling themselves by"
                + " the real clock. Compute their times from context.timestamp(), and not from"
                + " Instant.now(). The last command was "
                + partition().lastDelivered(),
            null);
      }
      partition().advanceTo(next);
      deliverAll();
    }
  }

  /**
   * Keeps messages and due commands on their way until {@link #resumeMessages}, so that a test can
   * run a command before they arrive. A command that has become due meanwhile cannot be cancelled
   * any more.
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
      for (Letter letter : paused ? List.<Letter>of() : partition().waiting()) {
        any |= partition().isNext(letter) && deliver(letter);
      }
      disk.flush();
    } while (any);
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

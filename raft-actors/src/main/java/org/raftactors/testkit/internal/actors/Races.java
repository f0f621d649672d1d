package org.raftactors.testkit.internal.actors;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.StateMachine;
import org.raftactors.codec.CodecException;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.testkit.Fault;
import org.raftactors.testkit.Operation;
import org.raftactors.testkit.SimulationFailure;

/**
 * Looks for the races of a recording application. The single partition of a {@link Run} delivers
 * messages almost at once, and lasts only for seconds. So each load is first played on a {@link
 * LocalPartition}, where messages are late, those of different pairs of keys overtake each other,
 * and time leaps. {@link RacingCalls} adds the attempts at calls. A cluster can produce each of
 * these orders.
 *
 * <p>An instance plays one list of steps. Any part of such a list can be played too, so a failure
 * shrinks to the steps that it needs.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 * @param <M> the state machine
 */
public final class Races<C, Q, R, M extends StateMachine<C, Q, R>> {

  /** Each play of a seed has one of these chances that a waiting message arrives in a step. */
  private static final double[] ARRIVALS = {1, 0.7, 0.3};

  private static final long[] LEAP_SECONDS = {1, 10, 60, 3_600, 86_400, 30 * 86_400};
  private static final int MOST_WORK_TO_SHRINK = 200_000;
  private static final int MOST_WAITING = 50;
  private static final int SHOWN_LINES = 100;

  private final M machine;
  private final LocalPartition<C, Q, R> partition;
  private final CallJudge judge = new CallJudge();
  private final RacingCalls calls;
  private final List<Letter> delivered = new ArrayList<>();
  private final List<C> applied = new ArrayList<>();
  private final List<String> lines = new ArrayList<>();

  /** The lines of the direct messages of the running request, or null between requests. */
  private @Nullable List<String> ofRequest;

  /** The exceptions of the messages that still wait, by their pairs of keys. */
  private final Map<List<String>, Exception> stalled = new LinkedHashMap<>();

  private long shownMillis = NodeClock.EPOCH_MILLIS;
  private String check = Checks.RULES;
  private @Nullable Throwable failure;

  private Races(Plan<C, Q, R, M> plan, List<Consumer<Races<C, Q, R, M>>> steps) {
    CallSource handlers = plan.calls();
    if (handlers != null) {
      handlers.renewCalls(kind -> kind);
    }
    machine = plan.machines().get().get();
    partition = new LocalPartition<>(plan.codecs(), machine, shownMillis);
    partition.onChanges(judge::recorded);
    partition.onDirect(this::arrivedDirectly);
    calls = new RacingCalls(partition, judge, this::note);
    try {
      steps.forEach(step -> step.accept(this));
      comeToRest();
      check = Checks.CALLS;
      judge.checkEnds(delivered);
      calls.checkNonePending();
      check = Checks.AT_REST;
      plan.atRest().accept(machine, List.copyOf(applied));
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      failure = e;
    } finally {
      States.close(machine);
    }
  }

  /** Plays the loads of some seeds if the plan records, and throws the first failure. */
  public static <C, Q, R, M extends StateMachine<C, Q, R>> void search(
      Plan<C, Q, R, M> plan, long firstSeed, long seeds) {
    for (long seed = firstSeed; seed < firstSeed + seeds && plan.records(); seed++) {
      Load<C, Q> load = Load.draw(plan, new Randoms(seed).of("load"));
      if (load.unreadable() != null) {
        return; // The run of this seed reports it.
      }
      for (double arrival : ARRIVALS) {
        var steps = draw(plan, load, arrival, new Randoms(seed).of("races " + arrival));
        var played = new Races<>(plan, steps);
        if (played.failure != null) {
          throw played.shrink(plan, steps).failureOf(seed);
        }
      }
    }
  }

  private static <C, Q, R, M extends StateMachine<C, Q, R>> List<Consumer<Races<C, Q, R, M>>> draw(
      Plan<C, Q, R, M> plan, Load<C, Q> load, double arrival, RandomGenerator random) {
    List<Consumer<Races<C, Q, R, M>>> steps = new ArrayList<>();
    for (var operation : load.operations().stream().limit(plan.first().operations()).toList()) {
      int pace = random.nextInt(5);
      boolean leaps = pace == 0 && plan.has(Fault.CLOCKS);
      long usual = pace == 1 ? 0 : 100; // Callers' commands can have the same timestamp.
      long millis = leaps ? 1000 * LEAP_SECONDS[random.nextInt(LEAP_SECONDS.length)] : usual;
      long paths = random.nextLong();
      steps.add(play -> play.advance(millis, paths, arrival / 2));
      steps.add(play -> play.perform(operation));
      for (long order : random.longs(2).toArray()) {
        if (plan.calls() != null) {
          steps.add(play -> play.calls.step(order, arrival));
        }
        steps.add(play -> play.deliver(order, arrival));
      }
    }
    return steps;
  }

  /** Leaves out ever smaller parts of the steps, as long as the same check fails. */
  private Races<C, Q, R, M> shrink(Plan<C, Q, R, M> plan, List<Consumer<Races<C, Q, R, M>>> steps) {
    Races<C, Q, R, M> smallest = this;
    long work = 0;
    for (int size = steps.size(); size > 0; ) {
      int before = steps.size();
      for (int end = before; end > 0 && work < MOST_WORK_TO_SHRINK; end -= size) {
        var fewer = new ArrayList<>(steps);
        fewer.subList(Math.max(0, end - size), end).clear();
        var played = new Races<>(plan, fewer);
        work += fewer.size() + played.lines.size();
        if (played.failure != null && played.check.equals(check)) {
          steps = fewer;
          smallest = played;
        }
      }
      size = steps.size() < before ? size : size / 2;
    }
    return smallest;
  }

  private SimulationFailure failureOf(long seed) {
    var found = new SimulationFailure(seed, lines, check, String.valueOf(failure), "", lines);
    found.initCause(failure);
    return found;
  }

  private void arrivedDirectly(Letter message, @Nullable R result) {
    delivered.add(message);
    String line = line(message, partition.commandOf(message), String.valueOf(result));
    if (ofRequest == null) {
      note(line);
    } else {
      ofRequest.add(line);
    }
  }

  /** From now on, a share of the messages takes the direct path. */
  private void advance(long millis, long paths, double share) {
    partition.chooseDirect(
        it -> new SplittableRandom(paths + Arrays.hashCode(it.body())).nextDouble() < share);
    partition.advanceTo(partition.millis() + millis);
    partition.sendDue();
  }

  private void perform(Operation<C, Q> operation) {
    if (operation instanceof Operation.Query<C, Q> it) {
      attempt(null, it.query(), () -> partition.query(it.query()));
    } else if (operation instanceof Operation.Command<C, Q> it
        && attempt(null, it.command(), () -> partition.run(it.command()))) {
      applied.add(it.command());
    }
  }

  /**
   * Delivers a share of the waiting messages, or all if they are many. Tells whether any has
   * arrived.
   */
  private boolean deliver(long order, double share) {
    // A rank does not depend on the other messages, so it stays when steps are left out.
    ToDoubleFunction<Letter> rank =
        letter -> new SplittableRandom(order + letter.pair().hashCode()).nextDouble();
    List<Letter> letters = partition.waiting();
    if (letters.size() <= MOST_WAITING) {
      // Each pair delivers one message at most, so that callers also come between two of them.
      letters.removeIf(letter -> rank.applyAsDouble(letter) >= share || !partition.isNext(letter));
    }
    letters.sort(Comparator.comparingDouble(rank));
    boolean any = false;
    for (Letter letter : letters) {
      if (partition.isNext(letter)
          && attempt(letter, partition.commandOf(letter), () -> partition.deliver(letter))) {
        stalled.remove(letter.pair());
        delivered.add(letter);
        any = true;
      }
    }
    return any;
  }

  /** Ends as a {@link Run} does, by skipping a year three times. */
  private void comeToRest() {
    for (int years = 0; years <= 3; years++) {
      advance(years == 0 ? 0 : NodeClock.YEAR_MILLIS, 0, 0);
      long order = 0;
      while (deliver(order, 1) || calls.finishAll()) {
        order++;
      }
    }
    if (!stalled.isEmpty()) {
      check = Checks.LIVENESS;
      throw new Mistake(
          "a message throws whenever it is offered, and so holds back all later messages between"
              + " its two keys. Return a result instead",
          stalled.values().iterator().next());
    }
  }

  /** Notes a request with its outcome, and returns false if it has thrown an exception. */
  private boolean attempt(@Nullable Letter message, Object request, Supplier<R> call) {
    List<String> direct = new ArrayList<>(0);
    ofRequest = direct;
    try {
      note(line(message, request, String.valueOf(call.get())));
      direct.forEach(this::note);
      return true;
    } catch (Error | CodecException e) {
      note(line(message, request, "fails"));
      throw e;
    } catch (Exception e) {
      if (message == null || stalled.put(message.pair(), e) == null) {
        note(line(message, request, "throws " + e));
      }
      return false;
    } finally {
      ofRequest = null;
    }
  }

  private void note(String line) {
    if (shownMillis < partition.millis()) {
      String passed = Duration.ofMillis(partition.millis() - shownMillis).toString();
      lines.add("(" + passed.substring(2).toLowerCase(Locale.ROOT) + " later)");
      shownMillis = partition.millis();
    }
    lines.add(line);
  }

  static String line(@Nullable Letter message, Object request, String result) {
    return (message == null ? "" : "  from " + message.from() + ": ") + request + " -> " + result;
  }

  /** Joins the last lines of a list of commands. */
  public static String list(List<String> lines) {
    int omitted = Math.max(0, lines.size() - SHOWN_LINES);
    return (omitted == 0 ? "  " : "  ... " + omitted + " lines before\n  ")
        + String.join("\n  ", lines.subList(omitted, lines.size()));
  }
}

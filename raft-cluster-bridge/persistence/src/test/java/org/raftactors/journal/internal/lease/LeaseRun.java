package org.raftactors.journal.internal.lease;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs real holders against the real state machine in virtual time, first with faults and then
 * without. A holder begins to trust a lease only in an event, so the judges, which run after every
 * event, see every overlap. They also ask the holders of paused and killed processes.
 */
public final class LeaseRun {

  static final long MILLI = 1_000_000;
  static final long SECOND = 1000 * MILLI;
  static final long TIMEOUT = 8 * SECOND;
  static final long LONGEST_DELAY = 3 * TIMEOUT;
  static final List<String> NAMES = List.of("singleton", "shard");

  private static final long TICK = 100 * MILLI;

  /** The retries last longer than the lease, so that answers can come after its expiry. */
  static final LeaseTimes TIMES =
      new LeaseTimes(Duration.ofNanos(TIMEOUT), Duration.ofSeconds(1), Duration.ofSeconds(10));

  private record Event(long time, long number, Runnable task) {}

  final SplittableRandom random;
  boolean isRestored;

  private final long seed;
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::time).thenComparingLong(Event::number));
  private final SimulatedCluster cluster = new SimulatedCluster();
  private final List<SimulatedProcess> processes = new ArrayList<>();
  private final List<Contender> contenders = new ArrayList<>();
  private final Map<String, Contender> lastHolders = new HashMap<>();
  private final Map<String, Long> lastGrants = new HashMap<>();
  private final Map<String, Integer> counts = new TreeMap<>();
  private long now;
  private long eventNumber;
  private long skewMillis;
  private boolean hasFaults = true;
  private long lossesAllowedUntil = Long.MAX_VALUE;
  private @Nullable AssertionError violation;

  private LeaseRun(long seed) {
    this.seed = seed;
    this.random = new SplittableRandom(seed);
  }

  /** Runs one schedule, and counts what has happened. A judge throws an {@link AssertionError}. */
  public static Map<String, Integer> run(long seed) {
    LeaseRun run = new LeaseRun(seed);
    List.of("a:1", "b:1", "c:1").forEach(run::start);
    while (run.now < 120 * SECOND) {
      run.act();
      run.pass(run.random.nextLong(run.random.nextBoolean() ? 30 * MILLI : SECOND));
    }
    run.calmDown();
    run.handOverWithoutFaults();
    run.restoreABackup();
    return run.counts;
  }

  private SimulatedProcess start(String address) {
    SimulatedProcess process = new SimulatedProcess(this, address);
    processes.add(process);
    contenders.addAll(process.contenders);
    return process;
  }

  private void act() {
    Contender contender = choose();
    SimulatedProcess process = contender.process;
    long until = now + random.nextLong(2 * TIMEOUT);
    switch (random.nextInt(60)) {
      case 0, 15 -> process.pausedUntil = Math.max(process.pausedUntil, until);
      case 1, 2 -> process.requestsCutUntil = until;
      case 3 -> process.answersCutUntil = until;
      case 4 -> replace(process);
      case 5, 6 -> skewMillis = random.nextBoolean() ? -500 : 500;
      case 7, 8 -> cluster.rebuildFromSnapshot();
      case 9, 10, 11 -> process.after(0, contender::release);
      case 12, 13, 14 -> {
        process.after(0, contender::release);
        process.after(2 * MILLI, contender::acquire);
      }
      default -> processes.forEach(each -> each.after(0, () -> contendFor(each, contender.name)));
    }
  }

  /** Prefers the last holder of a lease, since faults of other processes seldom matter. */
  private Contender choose() {
    SimulatedProcess process = processes.get(random.nextInt(processes.size()));
    Contender any = process.contenders.get(random.nextInt(NAMES.size()));
    Contender last = lastHolders.getOrDefault(any.name, any);
    return random.nextBoolean() && processes.contains(last.process) ? last : any;
  }

  private static void contendFor(SimulatedProcess process, String name) {
    process.contenders.get(NAMES.indexOf(name)).acquire();
  }

  /** Starts a process at the same address. Its predecessor may go on running for a while. */
  private void replace(SimulatedProcess process) {
    count("restart");
    processes.remove(process);
    start(process.address);
    after(random.nextBoolean() ? 0 : random.nextLong(2 * TIMEOUT), () -> process.isKilled = true);
  }

  private void calmDown() {
    hasFaults = false;
    pass(LONGEST_DELAY);
    everyone(Contender::release);
    pass(TIMEOUT + 2 * SECOND);
    lossesAllowedUntil = now;
  }

  private void handOverWithoutFaults() {
    grantTo(processes.get(0), "a free lease is not granted");
    pass(2 * TIMEOUT);
    check(holdsAll(processes.get(0)), "a lease is not renewed");
    everyone(Contender::release);
    pass(TICK);
    grantTo(processes.get(1), "a released lease is not free");
    processes.get(1).isKilled = true;
    pass(TIMEOUT + TICK);
    grantTo(processes.get(2), "the lease of a dead process does not expire");
    processes.get(2).requestsCutUntil = now + 2 * TIMEOUT;
    everyone(Contender::release);
    pass(2 * TIMEOUT);
  }

  private void restoreABackup() {
    grantTo(processes.get(0), "a lease is not free after its release was lost");
    lossesAllowedUntil = Long.MAX_VALUE;
    isRestored = true;
    cluster.restoreBackup();
    pass(2 * SECOND);
    check(
        contenders.stream().allMatch(each -> each.holder.grant().isEmpty()),
        "a lease is trusted that the cluster has called ended");
    grantTo(processes.get(2), "a restored cluster grants nothing");
  }

  private void grantTo(SimulatedProcess process, String otherwise) {
    process.contenders.forEach(Contender::acquire);
    pass(TICK);
    check(holdsAll(process), otherwise);
  }

  private static boolean holdsAll(SimulatedProcess process) {
    return process.contenders.stream().allMatch(each -> each.holder.grant().isPresent());
  }

  private void everyone(Consumer<Contender> action) {
    processes.stream().filter(each -> !each.isKilled).forEach(p -> p.contenders.forEach(action));
  }

  private void pass(long nanos) {
    long end = now + nanos;
    while (now < end) {
      long step = Math.min(end, now + TICK);
      if (!events.isEmpty() && events.element().time() <= step) {
        Event event = events.remove();
        now = event.time();
        event.task().run();
      } else {
        now = step;
      }
      NAMES.forEach(this::judge);
    }
  }

  private void judge(String name) {
    Contender holder = null;
    int actors = 0;
    for (Contender each : contenders) {
      if (each.name.equals(name)) {
        boolean isTrusted = each.holder.grant().isPresent();
        each.judge(isTrusted);
        actors += each.isWorking() ? 1 : 0;
        if (isTrusted) {
          check(holder == null, "two holders");
          holder = each;
        }
      }
    }
    check(actors <= 1, "two actors");
    if (holder != null) {
      long grant = holder.holder.grant().orElseThrow();
      long last = lastGrants.getOrDefault(name, 0L);
      boolean isSame = holder.equals(lastHolders.put(name, holder));
      lastGrants.put(name, grant);
      check(grant >= (isSame ? last : last + 1), "a grant number does not rise");
    }
  }

  LeaseAnswer apply(LeaseCommand command) {
    LeaseAnswer answer = cluster.apply(command, now / MILLI + skewMillis);
    if (answer instanceof LeaseAnswer.Held && command instanceof LeaseCommand.Acquire acquire) {
      contenders.stream()
          .filter(each -> each.id.equals(acquire.holder()))
          .forEach(Contender::noteRefusal);
    }
    return answer;
  }

  long now() {
    return now;
  }

  void after(long nanos, Runnable task) {
    events.add(new Event(now + nanos, eventNumber++, task));
  }

  /** Decides whether a fault happens, which it does once in so many times. */
  boolean isFaulty(int oneIn) {
    return hasFaults && random.nextInt(oneIn) == 0;
  }

  boolean mayLose(long acquiredAt) {
    return acquiredAt < lossesAllowedUntil;
  }

  void count(String what) {
    counts.merge(what, 1, Integer::sum);
  }

  /** Keeps the first violation and throws it at each later check, since a stage may swallow it. */
  void check(boolean holds, String otherwise) {
    if (!holds && violation == null) {
      violation =
          new AssertionError("%s, at %dms of seed %d".formatted(otherwise, now / MILLI, seed));
    }
    if (violation != null) {
      throw violation;
    }
  }
}

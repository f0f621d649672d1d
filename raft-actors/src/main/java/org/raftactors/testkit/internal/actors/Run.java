package org.raftactors.testkit.internal.actors;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.jspecify.annotations.Nullable;
import org.raftactors.StateMachine;
import org.raftactors.internal.commands.calls.StoredCall;
import org.raftactors.internal.commands.calls.StoredCalls;
import org.raftactors.internal.commands.post.Posts;
import org.raftactors.testkit.Feature;
import org.raftactors.testkit.Operation;
import org.raftactors.testkit.SimulationFailure;

/**
 * One run with one seed: load and faults; then everything heals and must come to rest; then what is
 * left is compared.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 * @param <M> the state machine
 */
public final class Run<C, Q, R, M extends StateMachine<C, Q, R>> {

  private static final long SECOND = 1_000_000_000;

  /** Some elections, and then the operations that are left, with their deadlines. */
  private static final long MAX_HEALING_NANOS = 300 * SECOND;

  /** A call that has failed may pause for a minute, and a handler may fail several times. */
  private static final long MAX_NANOS_WITHOUT_OUTCOME = 600 * SECOND;

  private final SimulatedSystem system;
  private final Plan<C, Q, R, M> plan;
  private final long seed;
  private final Conditions conditions;
  private final Findings findings = new Findings();
  private final Trace trace;
  private final Endpoints observers;
  private final Load<C, Q> load;
  private final Cluster<C, Q, R, M> cluster;
  private final History<C, Q, R> history;
  private final StatusPoller<C, Q, R, M> statuses;
  private final Nemesis<C, Q, R, M> nemesis;
  private final List<Client<C, Q, R, M>> clients = new ArrayList<>();
  private final List<LogFollower> followers = new ArrayList<>();

  private Run(SimulatedSystem system, Plan<C, Q, R, M> plan, long seed)
      throws InterruptedException {
    this.system = system;
    this.plan = plan;
    this.seed = seed;
    Randoms randoms = new Randoms(seed);
    this.conditions =
        Conditions.draw(
            randoms.of("conditions"),
            randoms.of("slow state machines"),
            plan.faults(),
            plan.snapshots());
    system.loop().own(randoms.of("schedule"), conditions.taskNanos());
    this.trace = new Trace(system.loop());
    system.disks().begin(randoms.of("disks"), conditions.diskNanos(), trace);
    this.load = Load.draw(plan, randoms.of("load"));
    this.cluster = new Cluster<>(system, plan, randoms, conditions, load, trace, findings);
    this.history = new History<>(plan.codecs(), cluster.log(), findings, plan.deterministicApply());
    this.statuses = new StatusPoller<>(cluster);
    this.nemesis = new Nemesis<>(cluster, conditions, randoms.of("nemesis"));
    this.observers = new Endpoints(system);
    makeClients(randoms);
    if (plan.uses(Feature.STREAMS)) {
      for (String name : List.of("stream 0", "stream 1")) {
        followers.add(new LogFollower(name, cluster, observers, randoms.of(name)));
      }
    }
  }

  private void makeClients(Randoms randoms) {
    long meanPause = conditions.loadNanos() * plan.clients() / Math.max(1, plan.operations());
    for (int i = 0; i < plan.clients(); i++) {
      List<Operation<C, Q>> share = new ArrayList<>();
      int all = Math.min(load.operations().size(), plan.first().operations());
      for (int j = i; j < all; j += plan.clients()) {
        share.add(load.operations().get(j));
      }
      RandomGenerator random = randoms.of("client " + i);
      clients.add(new Client<>(i, cluster, random, meanPause, share, history));
    }
  }

  /**
   * Runs.
   *
   * @param system system to run in, one run at a time
   * @param plan the simulation
   * @param seed which
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @param <M> the state machine
   * @return figures and trace of the run
   * @throws SimulationFailure if a check is violated, made as small as could be
   */
  public static <C, Q, R, M extends StateMachine<C, Q, R>> RunResult execute(
      SimulatedSystem system, Plan<C, Q, R, M> plan, long seed) {
    try (HeldLog log = HeldLog.of(system.loop())) {
      Tried tried;
      try {
        tried = attempt(system, plan, seed);
      } catch (RuntimeException | Error e) {
        log.release();
        throw e;
      }
      if (tried.result() == null) {
        log.release();
        throw new Shrinker<>(system, plan, seed).shrink(tried);
      }
      return tried.result();
    }
  }

  /** Runs once, and throws nothing. */
  static <C, Q, R, M extends StateMachine<C, Q, R>> Tried attempt(
      SimulatedSystem system, Plan<C, Q, R, M> plan, long seed) {
    try {
      Run<C, Q, R, M> run = new Run<>(system, plan, seed);
      try {
        return new Tried(run.execute(), null, run.nemesis.injected(), system.loop().executed());
      } catch (Violated e) {
        return new Tried(null, run.violation(), run.nemesis.injected(), system.loop().executed());
      } finally {
        run.end();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the simulation was interrupted", e);
    }
  }

  /** Ends a run at the first violation, which is in the findings. */
  private static final class Violated extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private Violated() {
      super(null, null, false, false);
    }
  }

  /**
   * A violation.
   *
   * @param check name of the violated check
   * @param what was seen
   * @param commands that were applied, with their results
   * @param trace of the run up to there
   */
  record Violation(String check, String what, List<String> commands, List<String> trace) {}

  /**
   * The outcome of an attempt: either a result or a violation.
   *
   * @param result null if something was violated
   * @param violation null if nothing was
   * @param faults that were injected
   * @param steps of actors and timers
   */
  record Tried(
      @Nullable RunResult result, @Nullable Violation violation, long faults, long steps) {}

  private Violation violation() {
    List<String> commands = cluster.log().entries().stream().map(AppliedLog.Entry::text).toList();
    return new Violation(
        Objects.requireNonNull(findings.check()), findings.what(), commands, trace.lines());
  }

  private RunResult execute() {
    trace.add("run", "seed " + seed + ", " + conditions);
    if (load.unreadable() != null) {
      findings.violated(Checks.COMMANDS_COME_BACK, load.unreadable());
      failIfViolated();
    }
    cluster.startAll();
    statuses.start();
    clients.forEach(Client::start);
    followers.forEach(LogFollower::start);
    if (plan.uses(Feature.LEASE_READS) && !load.questions().isEmpty()) {
      byte[] query = plan.codecs().query().encode(load.questions().iterator().next());
      new LeaseProbe(cluster, observers, query).watch();
    }
    nemesis.start();
    system.loop().runUntil(this::isDisturbed, conditions.loadNanos());
    failIfViolated();
    long injected = nemesis.injected();
    nemesis.heal();
    comeToRest();
    failIfViolated();
    history.checkOccurrences();
    checkEndsOfCalls();
    new FinalChecks<>(plan, cluster, history, findings).check();
    failIfViolated();
    splitAndMerge();
    return result(injected);
  }

  private void splitAndMerge() {
    Plan.Keys<C, Q> keys = plan.keys();
    if (keys != null) {
      Shares<C, Q, R, M> shares =
          new Shares<>(plan, keys, load.questionsToCompare(plan), cluster.states(), findings);
      new Reshapes<>(shares, new Randoms(seed).of("reshapes"), trace, findings)
          .replay(cluster.log().entries());
      failIfViolated();
    }
  }

  private void comeToRest() {
    EventLoop loop = system.loop();
    long limit = loop.now() + MAX_HEALING_NANOS;
    if (!loop.runUntil(() -> isDisturbed() || clients.stream().allMatch(Client::isDone), limit)) {
      findings.violated(Checks.LIVENESS, "the clients do not finish although all is healed");
    }
    serveWithoutOne(limit);
    limit += awaitCalls(limit);
    if (!cluster.log().hasSchedules) {
      converge(limit);
    }
    for (int year = 0; year < 3 && cluster.log().hasSchedules; year++) {
      trace.add("run", "all replicas are down for a year, so that scheduled commands become due");
      cluster.nodes().forEach(node -> node.clock().jump(NodeClock.YEAR_MILLIS));
      cluster.nodes().forEach(nemesis::restart);
      converge(limit); // This may end before the new leader has looked for them.
      converge(limit);
      limit += awaitCalls(limit);
    }
    if (!loop.runUntil(() -> isDisturbed() || unanswered() == null, limit)) {
      findings.violated(Checks.ONE_ANSWER, "there is no answer to " + unanswered());
    }
    for (LogFollower follower : followers) {
      if (!loop.runUntil(() -> isDisturbed() || follower.hasAll(), limit)) {
        findings.violated(Checks.LIVENESS, follower + " gets no further although all is healed");
      }
    }
    if (!cluster.log().thrown.isEmpty()) {
      converge(
          limit); // A late copy or the timer of a command that was given up may have succeeded.
    }
    awaitCalls(limit);
  }

  /** Waits until the calls have ended and their outcomes have arrived, and returns that time. */
  private long awaitCalls(long limit) {
    EventLoop loop = system.loop();
    long began = loop.now();
    long progressAt = began;
    int fewest = Integer.MAX_VALUE;
    long pause = SECOND / 4;
    while (plan.calls() != null && !isDisturbed()) {
      converge(limit + loop.now() - began);
      int applied = cluster.log().entries().size();
      StoredCalls stored = cluster.nodes().get(0).storedCalls();
      if (isDisturbed() || stored == null) {
        break;
      }
      List<StoredCall> awaited = cluster.calls().awaited(stored);
      if (awaited.isEmpty() && !cluster.calls().hasAttemptsOnTheirWay()) {
        converge(limit + loop.now() - began); // The last outcome may have been stored only now.
        if (applied == cluster.log().entries().size()) {
          break;
        }
      } else if (awaited.size() < fewest) {
        fewest = awaited.size();
        progressAt = loop.now();
      } else if (!awaited.isEmpty() && loop.now() - progressAt > MAX_NANOS_WITHOUT_OUTCOME) {
        var call = TestedCall.of(stored.kinds(), awaited.get(0));
        findings.violated(Checks.CALLS, cluster.calls().judge.staysPending(call).toString());
      }
      loop.runUntil(this::isDisturbed, loop.now() + pause);
      pause = Math.min(2 * pause, 4 * SECOND);
    }
    return loop.now() - began;
  }

  private void checkEndsOfCalls() {
    var entries = cluster.log().entries().stream();
    try {
      cluster
          .calls()
          .judge
          .checkEnds(entries.map(AppliedLog.Entry::message).filter(Objects::nonNull).toList());
    } catch (Mistake e) {
      findings.violated(Checks.CALLS, e.toString());
    }
  }

  /** A new leader may find messages, whose delivery makes the replicas differ again. */
  private void converge(long limit) {
    Posts posts = Posts.get(Adapter.toTyped(system.classic()));
    int applied;
    do {
      if (!system.loop().runUntil(() -> isDisturbed() || posts.backlog().messages() == 0, limit)) {
        findings.violated(
            Checks.LIVENESS,
            "messages between keys still wait although all is healed. Keys answer each other"
                + " without end, or a command throws or cannot be decoded: "
                + posts.backlog());
      }
      applied = cluster.log().entries().size();
      statuses.forget();
      if (!system.loop().runUntil(() -> isDisturbed() || statuses.hasConverged(), limit)) {
        findings.violated(
            Checks.LIVENESS,
            "the replicas do not come to rest although all is healed; they say" + statuses);
      }
    } while (!isDisturbed()
        && (posts.backlog().messages() > 0 || applied < cluster.log().entries().size()));
  }

  /** A majority goes on without the replica whose state machine hangs, which then starts again. */
  private void serveWithoutOne(long limit) {
    for (Node<C, Q, R, M> node : cluster.nodes()) {
      if (node.hangs()) {
        statuses.forget();
        if (!system.loop().runUntil(() -> isDisturbed() || statuses.hasConverged(node), limit)) {
          findings.violated(
              Checks.LIVENESS,
              "the others do not serve without r%d, whose state machine hangs; they say%s"
                  .formatted(node.id(), statuses));
        }
        nemesis.restart(node);
      }
    }
  }

  private @Nullable String unanswered() {
    for (Client<C, Q, R, M> client : clients) {
      String request = client.unanswered();
      if (request != null) {
        return request;
      }
    }
    return null;
  }

  private boolean isDisturbed() {
    String intruder = system.loop().intruder();
    if (intruder != null) {
      findings.violated(
          Checks.REPEATABLE, "the thread " + intruder + " took part, which no seed can repeat");
    }
    return findings.isViolated();
  }

  private void failIfViolated() {
    if (findings.isViolated()) {
      throw new Violated();
    }
  }

  private RunResult result(long injected) {
    return new RunResult(
        count(History.Outcome.DONE, true),
        count(History.Outcome.DONE, false),
        count(History.Outcome.REFUSED, true) + count(History.Outcome.REFUSED, false),
        count(History.Outcome.UNKNOWN, true),
        injected,
        statuses.elections(),
        cluster.restarts(),
        system.disks().written(),
        system.disks().received(),
        cluster.restored(),
        system.loop().executed(),
        system.loop().now(),
        trace);
  }

  private long count(History.Outcome outcome, boolean commands) {
    return history.records().stream()
        .filter(record -> record.outcome() == outcome && record.isCommand() == commands)
        .count();
  }

  /** Leaves no actor behind. What their last words were goes nowhere. */
  private void end() {
    nemesis.stop();
    cluster.endAll();
    system.stop(statuses.actor());
    system.stop(nemesis.actor());
    clients.forEach(client -> client.actors().forEach(system::stop));
    observers.actors().forEach(system::stop);
    system.loop().drain();
    system.loop().open();
  }

  /**
   * The result of a run.
   *
   * @param committed commands with a result
   * @param answered queries with an answer
   * @param refused operations without effect
   * @param unknown commands nobody knows about
   * @param faults injected
   * @param elections terms with a leader
   * @param restarts of replicas
   * @param snapshots that were written whole
   * @param received snapshots that replicas got from others, whole
   * @param restored states that were taken over from a snapshot
   * @param steps of actors and timers
   * @param nanos of virtual time
   * @param trace all of it, as text when it is asked for
   */
  public record RunResult(
      long committed,
      long answered,
      long refused,
      long unknown,
      long faults,
      long elections,
      long restarts,
      long snapshots,
      long received,
      long restored,
      long steps,
      long nanos,
      Trace trace) {}
}

package org.raftactors.cluster.nodesim;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.Token;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.WebCallers;
import org.raftactors.cluster.WebReply;
import org.raftactors.cluster.nodesim.WaitingCluster.Caller;
import org.raftactors.cluster.nodesim.machine.Costs;
import org.raftactors.cluster.nodesim.process.World;

/** Peaks of requests for one key, whose queries and commands take virtual time. */
@Tag("long")
class PeaksTest {

  private static final String KEY = "a";
  private static final long SECOND = 1_000_000_000;

  /** The virtual time at which a request was sent, and how it ended. */
  private record Outcome(long sentAt, boolean succeeded, Duration took) {}

  /** Begins a request on its caller's thread, and tells whether it succeeds. */
  private interface Request
      extends Function<RaftClient<String, String, String>, CompletionStage<Boolean>> {}

  private final WaitingCluster cluster = new WaitingCluster(Costs.SETTINGS);
  private final World world = cluster.nodes.world;
  private final List<Caller> nodes = List.of(cluster.on(1), cluster.on(2), cluster.on(3));
  private int ids;

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void service_returnsWithinTwoSeconds_afterAPeakOfSlowReadsAtAllLevels() {
    List<Caller> callers = List.of(nodes.get(0), nodes.get(1), nodes.get(2), cluster.remote());
    Token token =
        ((ProposalResult.Committed<String>)
                cluster.nodes.answer(nodes.get(0).call(it -> it.propose(KEY + " set first"))))
            .token();
    List<ReadLevel> levels =
        List.of(
            ReadLevel.LINEARIZABLE,
            ReadLevel.LEASE,
            ReadLevel.stale(ofSeconds(5)),
            ReadLevel.atLeast(token),
            ReadLevel.LINEARIZABLE);
    IntFunction<Request> reading = i -> read(levels.get(i % levels.size()), ofSeconds(5));
    costs(ofMillis(1), ofMillis(20));

    List<Outcome> writes = offer(callers, 5, 70, i -> write());
    List<Outcome> peak = offer(callers, 250, 10, reading);
    cluster.nodes.pass(10);
    long settled = world.now() + 2 * SECOND;
    List<Outcome> after = offer(callers, 30, 60, reading);
    cluster.nodes.pass(61);

    assertServed(writes, 350, ofMillis(100));
    assertThat(successes(peak)).as("of the capacity of 1,500").isGreaterThan(1_400);
    assertServed(after.stream().filter(it -> it.sentAt >= settled).toList(), 1_740, ofMillis(100));
    assertThat(queries()).isEqualTo(successes(peak) + successes(after));
  }

  @Test
  void writes_areServed_whileThirtyScansWait() {
    costs(ofMillis(1), ofMillis(1_300));

    List<Outcome> writes = offer(nodes, 100, 10, i -> write());
    List<Outcome> scans = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      send(nodes.get(i % 3), read(ReadLevel.LINEARIZABLE, ofSeconds(10)), scans);
    }
    cluster.nodes.pass(12);

    assertThat(writes)
        .as("a write waits for less than three scans")
        .hasSize(1_000)
        .allMatch(it -> it.took.toMillis() < 3 * 1_300);
    assertThat(successes(writes)).as("a few may be refused as overloaded").isGreaterThan(980);
    assertThat(scans).hasSize(30);
    assertThat(successes(scans)).isGreaterThanOrEqualTo(9).isEqualTo(queries());
  }

  @ParameterizedTest
  @ValueSource(ints = {70, 3_500})
  void slowQuery_runsOnce_fromEachCaller(int millis) {
    costs(ZERO, ofMillis(millis));
    List<Outcome> reads = new ArrayList<>();

    for (Caller at : List.of(nodes.get(0), nodes.get(1), nodes.get(2), cluster.remote())) {
      send(at, read(ReadLevel.LINEARIZABLE, ofSeconds(5)), reads);
      cluster.nodes.pass(6);
    }

    assertServed(reads, 4, ofMillis(millis + 100));
    assertThat(queries()).isEqualTo(4);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 6})
  void longQueries_runOnTheNodesOfTheirCallers(int atOnce) {
    nodes.forEach(at -> cluster.propose(at, KEY + " set first")); // Each learns who leads.
    costs(ZERO, ofMillis(12));

    List<Outcome> reads = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      Caller at = nodes.get(i % 3);
      world.after(
          ofMillis(20L * atOnce * (i / (3 * atOnce))).toNanos(),
          () -> send(at, read(ReadLevel.LINEARIZABLE, ofSeconds(5)), reads));
    }
    cluster.nodes.pass(4);

    assertServed(reads, 300, ofMillis(400));
    assertThat(cluster.nodes.site.machines().stream().map(it -> it.costs().queries()))
        .as("most of each node's 100")
        .filteredOn(queries -> queries >= 85)
        .hasSize(3);
  }

  @Test
  void burst_isAnsweredInFull_whenItsDeadlinesAllowThat() {
    costs(ZERO, ofMillis(20));
    List<Outcome> reads = new ArrayList<>();

    for (int i = 0; i < 150; i++) {
      send(nodes.get(0), read(ReadLevel.LINEARIZABLE, ofSeconds(10)), reads);
    }
    cluster.nodes.pass(10);

    assertServed(reads, 150, ofSeconds(4));
    assertThat(queries()).isEqualTo(150);
  }

  @Test
  void impatientCallers_getAllAnswersThatAreMade() {
    List<Caller> remote = List.of(cluster.remote());
    costs(ZERO, ofMillis(20));

    List<Outcome> reads = offer(remote, 250, 2, i -> read(ReadLevel.LINEARIZABLE, ofMillis(200)));
    cluster.nodes.pass(4);

    assertThat(successes(reads)).isGreaterThan(100).isEqualTo(queries());
  }

  @Test
  void query_doesNotRun_whenItsDeadlinePassesBehindACommand() {
    Caller leader = cluster.on(cluster.leaderOf(KEY));
    cluster.propose(leader, KEY + " set first");
    costs(ofMillis(800), ZERO);
    List<Outcome> outcomes = new ArrayList<>();

    send(leader, write(), outcomes);
    world.runFor(ofMillis(50));
    send(leader, read(ReadLevel.LINEARIZABLE, ofMillis(300)), outcomes);
    send(leader, read(ReadLevel.LINEARIZABLE, ofSeconds(5)), outcomes);
    cluster.nodes.pass(2);

    assertThat(successes(outcomes)).isEqualTo(2);
    assertThat(queries()).isOne();
  }

  @Test
  void cancelledReadsAndWaits_areNotTriedAgain() {
    costs(ZERO, ofMillis(100));
    Caller at = nodes.get(0);
    List<CompletableFuture<?>> stages = new ArrayList<>();
    at.process()
        .execute(
            () -> {
              for (int i = 0; i < 200; i++) {
                String key = WaitingCluster.invoice(i);
                stages.add(
                    at.client().readWhen(key, any -> false, ofSeconds(60)).toCompletableFuture());
                stages.add(
                    at.client().read(KEY, ReadLevel.LEASE, ofSeconds(60)).toCompletableFuture());
              }
            });
    cluster.nodes.pass(1);

    at.process().execute(() -> stages.forEach(stage -> stage.cancel(false)));
    world.runFor(ofMillis(700));
    long soonAfter = queries();
    cluster.nodes.pass(10);

    assertThat(queries()).isEqualTo(soonAfter);
  }

  @Test
  void httpCallers_write_whileSlowReadsTakeTheirPlaces() {
    var web = new WebCallers<>(nodes.get(0).client(), 8);
    costs(ofMillis(1), ofMillis(100));
    List<Caller> at = List.of(nodes.get(0));
    Function<String, WebReply> ok = any -> WebReply.of(200, "");

    var unused =
        offer(at, 200, 5, i -> any -> isOk(web.read(WebCallersTest.post("", ""), KEY, ok)));
    List<Outcome> writes =
        offer(
            at,
            5,
            5,
            i ->
                any ->
                    isOk(
                        web.write(
                            WebCallersTest.post("", "", "Idempotency-Key", "w" + i),
                            KEY + " set paid",
                            ok)));
    cluster.nodes.pass(7);

    assertServed(writes, 25, ofMillis(250));
  }

  @Test
  void service_returnsWithinThreeSeconds_afterAPeakOfSlowCommands() {
    costs(ofMillis(20), ofMillis(1));

    List<Outcome> reads = offer(nodes, 5, 70, i -> read(ReadLevel.LINEARIZABLE, ofSeconds(5)));
    List<Outcome> peak = offer(nodes, 200, 10, i -> write());
    cluster.nodes.pass(10);
    long settled = world.now() + 3 * SECOND;
    List<Outcome> after = offer(nodes, 10, 60, i -> write());
    cluster.nodes.pass(61);

    assertServed(reads, 350, ofMillis(500));
    assertThat(successes(peak)).as("of the capacity of 500").isGreaterThan(450);
    assertServed(after.stream().filter(it -> it.sentAt >= settled).toList(), 570, ofMillis(200));
  }

  private void costs(Duration command, Duration query) {
    cluster.nodes.site.machines().forEach(each -> each.costs().set(command, query));
  }

  private long queries() {
    return cluster.nodes.site.machines().stream().mapToLong(it -> it.costs().queries()).sum();
  }

  private static Request read(ReadLevel level, Duration within) {
    return it -> it.read(KEY, KEY, level, within).thenApply(ReadResult.Answered.class::isInstance);
  }

  private Request write() {
    RequestId id = RequestId.forCommand("write " + ++ids);
    return it ->
        it.proposeOnce(KEY, KEY + " set paid", id)
            .thenApply(ProposalResult.Committed.class::isInstance);
  }

  private static CompletionStage<Boolean> isOk(CompletionStage<WebReply> reply) {
    return reply.thenApply(it -> it.status() == 200);
  }

  /** Lets the callers take turns from now on. The list fills as the outcomes arrive. */
  private List<Outcome> offer(
      List<Caller> callers, int perSecond, int seconds, IntFunction<Request> requests) {
    List<Outcome> outcomes = new ArrayList<>();
    IntStream.range(0, perSecond * seconds)
        .forEach(
            i ->
                world.after(
                    i * SECOND / perSecond,
                    () -> send(callers.get(i % callers.size()), requests.apply(i), outcomes)));
    return outcomes;
  }

  private void send(Caller at, Request request, List<Outcome> outcomes) {
    long sentAt = world.now();
    var unused =
        at.call(request)
            .thenAccept(
                ok ->
                    outcomes.add(new Outcome(sentAt, ok, Duration.ofNanos(world.now() - sentAt))));
  }

  private static long successes(List<Outcome> outcomes) {
    return outcomes.stream().filter(Outcome::succeeded).count();
  }

  private static void assertServed(List<Outcome> outcomes, int count, Duration within) {
    assertThat(outcomes.size()).as("outcomes").isEqualTo(count);
    assertThat(successes(outcomes)).as("successes").isEqualTo(count);
    assertThat(outcomes.stream().map(Outcome::took).max(Duration::compareTo).orElseThrow())
        .as("the slowest")
        .isLessThan(within);
  }
}

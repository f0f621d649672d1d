package org.raftactors.cluster.nodesim.tour;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.Rejection;
import org.raftactors.Token;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftRequest;
import org.raftactors.cluster.RaftSession;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.Ticket;
import org.raftactors.cluster.TicketOutcome;
import org.raftactors.cluster.nodesim.clients.ByMessage;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.state.Recording;

/** Deadlines and times to live, each with a client that has short times in its settings. */
final class TimeStops {

  private static final String CLIENT = "raft-actors.node.client.";

  // Each of these deadlines is less than half of the next, so no deadline passes for another.
  private static final Duration PLAIN = Duration.ofMillis(1_200);
  private static final Duration GIVEN = Duration.ofSeconds(3);
  private static final Duration EXACTLY_ONCE = Duration.ofSeconds(7);

  /** Covers the ticks of a scheduler. */
  private static final Duration SLACK = Duration.ofMillis(100);

  private record Call(String what, Duration deadline, Supplier<CompletionStage<?>> send) {}

  private final Visit visit;
  private final Writes writes;

  TimeStops(Visit visit, Writes writes) {
    this.visit = visit;
    this.writes = writes;
  }

  /** Each request of a client that is cut off ends at its deadline, and not much earlier. */
  void deadlines() {
    Map<String, Object> settings =
        Map.of(
            CLIENT + "deadline", PLAIN.toMillis() + "ms",
            CLIENT + "exactly-once.deadline", EXACTLY_ONCE.toMillis() + "ms");
    visit.withRemote(settings, this::deadlines);
  }

  private void deadlines(RemoteProcess at) {
    String key = visit.oneOf(Clients.KEYS);
    RaftClient<String, String, String> client = at.client(key);
    RaftSession<String, String> session = visit.get(at, client::renewingSession);
    writes.committed(at, () -> session.propose(key, command(key), Visit.WITHIN));
    List<Call> calls = new ArrayList<>(plainCalls(at, key));
    calls.addAll(exactlyOnceCalls(client, session, key));
    List<Network.Fault> cuts = visit.between(at, 1, Duration.ZERO);
    cuts.forEach(visit.site().network()::add);
    try {
      long start = visit.world().now();
      List<CompletableFuture<Duration>> times =
          calls.stream().map(call -> visit.send(at, () -> timeOf(call, start))).toList();
      visit.world().runFor(EXACTLY_ONCE.plus(SLACK));
      visit.need(at.isUp(), "the client has ended");
      for (int i = 0; i < calls.size(); i++) {
        Call call = calls.get(i);
        visit.expect(times.get(i).isDone(), call.what + " is still open after " + EXACTLY_ONCE);
        Duration took = visit.answer(at, times.get(i));
        String text = "%s ends after %s instead of %s".formatted(call.what, took, call.deadline);
        visit.expect(took.compareTo(call.deadline.plus(SLACK)) <= 0, text);
        visit.need(took.compareTo(call.deadline.dividedBy(2)) >= 0, text);
      }
    } finally {
      // The network drops what a dead process has sent, so no later stop meets these commands.
      at.process().kill();
      visit.world().runFor(Duration.ofMillis(500));
      cuts.forEach(visit.site().network()::remove);
    }
  }

  private CompletionStage<Duration> timeOf(Call call, long start) {
    return call.send
        .get()
        .thenApply(
            outcome -> {
              if (!(outcome instanceof Rejection || outcome instanceof ProposalResult.Unknown)) {
                visit.world().fail(Visit.JUDGE, call.what + " across a cut ends as " + outcome);
              }
              return Duration.ofNanos(visit.world().now() - start);
            });
  }

  private String command(String key) {
    return writes.to(key).command();
  }

  private List<Call> plainCalls(RemoteProcess at, String key) {
    RaftClient<String, String, String> client = at.client(key);
    ReadLevel level = ReadLevel.LINEARIZABLE;
    List<Call> calls = new ArrayList<>();
    calls.add(new Call("a proposal", PLAIN, () -> client.propose(key, command(key))));
    calls.add(new Call("a proposal", GIVEN, () -> client.propose(key, command(key), GIVEN)));
    calls.add(new Call("a read", PLAIN, () -> client.read(key, key, level)));
    calls.add(new Call("a read", GIVEN, () -> client.read(key, key, level, GIVEN)));
    for (boolean given : List.of(false, true)) {
      var ref = visit.get(at, () -> given ? client.ref(GIVEN) : client.ref());
      calls.add(
          new Call(
              "a message that writes",
              given ? GIVEN : PLAIN,
              () ->
                  ByMessage.<ProposalResult<String>>ask(
                      visit.world(),
                      at.system(),
                      ref,
                      to -> RaftRequest.write(key, command(key), to))));
      calls.add(
          new Call(
              "a message that writes in order",
              given ? GIVEN : EXACTLY_ONCE,
              () ->
                  ByMessage.<ProposalResult<String>>ask(
                      visit.world(),
                      at.system(),
                      ref,
                      to -> RaftRequest.writeInOrder(key, command(key), to))));
      calls.add(
          new Call(
              "a message that reads",
              given ? GIVEN : PLAIN,
              () ->
                  ByMessage.<ReadResult<String>>ask(
                      visit.world(),
                      at.system(),
                      ref,
                      to -> RaftRequest.read(key, key, ReadLevel.LINEARIZABLE, to))));
    }
    return calls;
  }

  private List<Call> exactlyOnceCalls(
      RaftClient<String, String, String> client, RaftSession<String, String> session, String key) {
    Supplier<RequestId> id = () -> RequestId.of("late " + visit.newNumber(), "");
    Supplier<List<String>> batch = () -> List.of(command(key));
    Ticket ticket = new Ticket(1, 1, 1);
    Instant due = Instant.EPOCH;
    Duration usual = EXACTLY_ONCE;
    return List.of(
        new Call("a session", usual, () -> session.propose(key, command(key))),
        new Call("a session", GIVEN, () -> session.propose(key, command(key), GIVEN)),
        new Call("its batch", usual, () -> session.proposeAll(key, batch.get())),
        new Call("its batch", GIVEN, () -> session.proposeAll(key, batch.get(), GIVEN)),
        new Call("an id", usual, () -> client.proposeOnce(key, command(key), id.get())),
        new Call("an id", GIVEN, () -> client.proposeOnce(key, command(key), id.get(), GIVEN)),
        new Call("a batch", usual, () -> client.proposeAll(key, batch.get(), id.get())),
        new Call("a batch", GIVEN, () -> client.proposeAll(key, batch.get(), id.get(), GIVEN)),
        new Call("a ticket", usual, () -> client.prepare(key, command(key), PLAIN)),
        new Call("a ticket", GIVEN, () -> client.prepare(key, command(key), PLAIN, GIVEN)),
        new Call("a commit", usual, () -> client.commit(ticket)),
        new Call("a commit", GIVEN, () -> client.commit(ticket, GIVEN)),
        new Call("a rollback", usual, () -> client.rollBack(ticket)),
        new Call("a rollback", GIVEN, () -> client.rollBack(ticket, GIVEN)),
        new Call("a timer", usual, () -> client.setTimer(key, "late", due, command(key))),
        new Call("a timer", GIVEN, () -> client.setTimer(key, "late", due, command(key), GIVEN)),
        new Call("a cancellation", usual, () -> client.cancelTimer(key, "late")),
        new Call("a cancellation", GIVEN, () -> client.cancelTimer(key, "late", GIVEN)));
  }

  /** A session in use lives on. An idle session expires, and then renews itself. */
  void sessions() {
    visit.withRemote(Map.of(CLIENT + "exactly-once.session-time-to-live", "3s"), this::sessions);
  }

  private void sessions(RemoteProcess at) {
    String key = visit.oneOf(Clients.KEYS);
    RaftSession<String, String> renewing = visit.get(at, at.client(key)::renewingSession);
    for (int i = 0; i < 5; i++) {
      visit.world().runFor(Duration.ofMillis(800));
      Writes.Write write = writes.to(key);
      writes.applied(write, at, () -> renewing.propose(key, write.command()));
    }
    // The client would renew a session that its own clock has seen in use within 3 s.
    LogTime time = new LogTime(key);
    visit.world().runFor(Duration.ofSeconds(3));
    if (!time.passes(Duration.ofSeconds(3))) {
      return;
    }
    Writes.Write write = writes.to(key);
    var outcome = visit.send(at, () -> renewing.propose(key, write.command()));
    visit.world().runUntil(outcome::isDone, Visit.WITHIN);
    visit.expect(!outcome.isCompletedExceptionally(), "a renewing session fails: " + outcome);
    writes.applied(write, at, () -> outcome);
    visit.world().count(Visit.counterOf("session expired"));
  }

  /** An id or the outcome of a ticket stays for its time to live, or for twice its deadline. */
  void ids() {
    visit.world().count(Recording.SHORT_IDS);
    visit.withRemote(Map.of(CLIENT + "exactly-once.id-time-to-live", "1m"), this::ids);
  }

  private void ids(RemoteProcess at) {
    String key = visit.oneOf(Clients.KEYS);
    RaftClient<String, String, String> client = at.client(key);
    Duration brief = Duration.ofSeconds(10);
    Duration life = Duration.ofMinutes(1);
    LogTime oldest = new LogTime(key);
    RequestId id = RequestId.of("brief " + visit.newNumber(), "");
    RequestId lasting = RequestId.of("lasting " + visit.newNumber(), "");
    String first =
        writes.committed(at, () -> client.proposeOnce(key, command(key), id, brief)).result();
    String second =
        writes.committed(at, () -> client.proposeOnce(key, command(key), lasting, life)).result();
    RequestId idle = RequestId.of("idle " + visit.newNumber(), "");
    String third =
        writes.committed(at, () -> client.proposeOnce(key, command(key), idle, brief)).result();
    Ticket ticket =
        writes
            .committed(at, () -> client.prepare(key, command(key), Duration.ofDays(30), brief))
            .result();
    writes.committed(at, () -> client.rollBack(ticket));
    LogTime newest = new LogTime(key);
    Function<RequestId, String> retry =
        it -> writes.committed(at, () -> client.proposeOnce(key, command(key), it, brief)).result();
    BooleanSupplier hasOutcome =
        () ->
            writes.committed(at, () -> client.rollBack(ticket)).result()
                instanceof TicketOutcome.RolledBack;
    if (newest.passes(life.minusSeconds(8))) {
      List<Boolean> kept = List.of(retry.apply(id).equals(first), hasOutcome.getAsBoolean());
      boolean wasInTime = oldest.isBelow(life);
      if (wasInTime) {
        visit.expectEqual("whether an id and an outcome last 52 s", kept, List.of(true, true));
      }
      if (newest.passes(life)) {
        boolean isRenewed = retry.apply(id).equals(first);
        kept =
            List.of(
                retry.apply(idle).equals(third),
                retry.apply(lasting).equals(second),
                hasOutcome.getAsBoolean());
        if (wasInTime && oldest.isBelow(life.plusSeconds(50))) {
          visit.expectEqual("whether a retry has renewed its id", isRenewed, true);
        }
        if (oldest.isBelow(life.multipliedBy(2))) {
          String what = "whether an id, an id with a long deadline and an outcome last a minute";
          // An id in a row stays until all ids of its section have expired.
          boolean lingers = kept.get(0) && Recording.isIn(visit.site().shape().settings());
          visit.expectEqual(what, kept, List.of(lingers, true, false));
          visit.world().count(Visit.counterOf(lingers ? "id lingers" : "id expired"));
        }
      }
    }
  }

  /**
   * Measures with writes how far the clock of a partition's table has moved. That clock follows the
   * timestamps of the log, which may leap or nearly stand still, and counts a gap as 10 s at most.
   */
  private final class LogTime {
    private static final Duration LONGEST_STEP = Duration.ofSeconds(10);

    private final String key;
    private final Token start;
    private final Instant began;
    private Instant last;
    private Duration atLeast = Duration.ZERO;
    private boolean hasSameRange = true;

    LogTime(String key) {
      Writes.Write write = writes.to(key);
      this.key = key;
      this.start = writes.plain(write);
      this.began = writes.chronicle().timeOf(write.entry());
      this.last = began;
    }

    private Duration step() {
      Writes.Write write = writes.to(key);
      Token token = writes.plain(write);
      hasSameRange &=
          token.partition().equals(start.partition()) && token.generation() == start.generation();
      Instant now = writes.chronicle().timeOf(write.entry());
      Duration gap = Duration.between(last, now);
      atLeast = atLeast.plus(gap.compareTo(LONGEST_STEP) < 0 ? gap : LONGEST_STEP);
      last = now;
      return gap;
    }

    /** Waits until the clock has moved by more than a time. Gives up if the log's time is slow. */
    boolean passes(Duration time) {
      step();
      while (atLeast.compareTo(time) <= 0) {
        Duration pause = Duration.ofMillis(Math.min(8_000, time.minus(atLeast).toMillis() + 200));
        visit.world().runFor(pause);
        if (step().compareTo(pause.dividedBy(2)) < 0) {
          return false;
        }
      }
      return hasSameRange;
    }

    /** Tells whether the clock has certainly moved by less than a time. */
    boolean isBelow(Duration time) {
      step();
      return hasSameRange && Duration.between(began, last).compareTo(time) < 0;
    }
  }
}

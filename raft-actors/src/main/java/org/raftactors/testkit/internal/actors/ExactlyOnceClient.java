package org.raftactors.testkit.internal.actors;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.UnknownReason;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.ExactlyOnceEntry.CancelTimer;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Decide;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Once;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Plain;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Prepare;
import org.raftactors.internal.core.once.ExactlyOnceEntry.SetTimer;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.core.once.Outcome;
import org.raftactors.internal.core.once.Outcome.Kind;
import org.raftactors.internal.core.once.client.Ending;
import org.raftactors.internal.core.once.client.Lane;
import org.raftactors.internal.core.once.client.Listener;
import org.raftactors.internal.core.once.client.Repeater;
import org.raftactors.testkit.Feature;

/**
 * One client's commands by session, request id, ticket or timer, with the rules of the real client.
 * It gives up only on a recorded command that throws, so any other is applied once or certainly not
 * at all. A command's type name is the number of its operation, by which {@link AppliedLog} knows
 * it.
 */
final class ExactlyOnceClient<C, Q> {

  /** Greatest size of an entry besides its command: header and type name. */
  static final int OVERHEAD_BYTES = ExactlyOnceEntry.MAX_HEADER_BYTES + 8;

  private static final long MILLI = 1_000_000;

  /** Longer than a run, with all the leaps of its clocks. */
  private static final long KEEP_MILLIS = Duration.ofDays(30).toMillis();

  /** Stands for the answer to a request that was given up after its command has thrown. */
  private static final Outcome GIVEN_UP = Outcome.of(Kind.EARLY);

  /** Told of the end of each command. */
  interface Caller<C, Q> {
    /** The command is committed or unknown, or with null, never applied. */
    void settled(History.Recorded<C, Q> record, @Nullable ProposalResult<byte[]> result);
  }

  private final Cluster<?, ?, ?, ?> cluster;
  private final RandomGenerator random;
  private final Caller<C, Q> caller;
  private final List<Feature> ways;
  private final long maxWaitMillis;
  private final ExactlyOnceSender<Consumer<Outcome>> session;
  private final ExactlyOnceSender<Consumer<Outcome>> repeater;
  private History.@Nullable Recorded<C, Q> lastInSession;

  ExactlyOnceClient(
      String name,
      Cluster<?, ?, ?, ?> cluster,
      Endpoints endpoints,
      RandomGenerator random,
      long meanPauseNanos,
      Caller<C, Q> caller) {
    this.cluster = cluster;
    this.random = random;
    this.caller = caller;
    this.ways = waysOf(cluster.plan());
    this.maxWaitMillis = 1 + Math.min(2 * meanPauseNanos / MILLI, 3_000);
    Listener<Consumer<Outcome>> listener =
        new Listener<>() {
          @Override
          public void answered(Consumer<Outcome> next, Outcome outcome) {
            cluster.system().loop().after(0, () -> next.accept(outcome));
          }

          @Override
          public void ended(Consumer<Outcome> next, Ending ending) {
            if (cluster.plan().records()) {
              answered(next, ending == Ending.IN_DOUBT ? GIVEN_UP : Outcome.of(Kind.ROLLED_BACK));
              return;
            }
            cluster
                .findings()
                .violated(Checks.EXACTLY_ONCE, "a request of " + name + " is " + ending);
          }
        };
    Lane<Consumer<Outcome>> lane = new Lane<>(States.PARTITION.value(), KEEP_MILLIS, listener);
    this.session = new ExactlyOnceSender<>(name, cluster, endpoints, random, lane);
    this.repeater =
        new ExactlyOnceSender<>(name, cluster, endpoints, random, new Repeater<>(listener));
  }

  /** The features of a plan that carry commands. */
  static List<Feature> waysOf(Plan<?, ?, ?, ?> plan) {
    return Stream.of(Feature.SESSIONS, Feature.REQUEST_IDS, Feature.TICKETS, Feature.TIMERS)
        .filter(plan::uses)
        .toList();
  }

  boolean isUsed() {
    return !ways.isEmpty();
  }

  @Nullable String unanswered() {
    String inSession = session.unanswered();
    return inSession != null ? inSession : repeater.unanswered();
  }

  void begin(List<History.Recorded<C, Q>> records) {
    Feature way = ways.get(random.nextInt(ways.size()));
    for (History.Recorded<C, Q> record : records) {
      Body body = Body.of(Command.of(nameOf(record), record.bytes()));
      Id id = new Id(0, record.number());
      switch (way) {
        case SESSIONS -> inSession(record, body);
        case TICKETS -> byTicket(record, id, body);
        case TIMERS -> byTimer(record, id, body);
        default ->
            repeater.submit(
                outcome -> applied(record, outcome), new Once(0, id, 0, KEEP_MILLIS, body));
      }
    }
  }

  private void inSession(History.Recorded<C, Q> record, Body body) {
    History.Recorded<C, Q> before = lastInSession;
    lastInSession = record;
    session.submit(
        outcome -> {
          applied(record, outcome);
          if (before != null && !hasFailed(before) && indexOf(before) > indexOf(record)) {
            cluster.findings().violated(Checks.EXACTLY_ONCE, record + " has overtaken " + before);
          }
        },
        new Plain(0, body));
  }

  private void byTicket(History.Recorded<C, Q> record, Id id, Body body) {
    boolean mayExpire = random.nextInt(4) == 0;
    boolean commit = random.nextInt(4) > 0;
    Consumer<Outcome> decided =
        outcome -> {
          if (mayExpire && outcome.kind() == Kind.EXPIRED) {
            caller.settled(record, null);
          } else if (commit) {
            applied(record, outcome);
          } else {
            expect(Kind.ROLLED_BACK, record, outcome);
            caller.settled(record, null);
          }
        };
    repeater.submit(
        prepared -> {
          expect(Kind.DONE, record, prepared);
          submitLater(decided, new Decide(0, id, commit, Body.NONE));
        },
        new Prepare(0, id, mayExpire ? someMillis() : KEEP_MILLIS, KEEP_MILLIS, body));
  }

  private void byTimer(History.Recorded<C, Q> record, Id id, Body body) {
    Consumer<Outcome> cancelled =
        outcome -> {
          if (outcome.kind() == Kind.DONE) {
            caller.settled(record, null);
          } else {
            expect(Kind.ABSENT, record, outcome);
            takeResultFromLog(record);
          }
        };
    repeater.submit(
        set -> {
          expect(Kind.DONE, record, set);
          if (random.nextInt(4) == 0) {
            submitLater(cancelled, new CancelTimer(0, id, new Id(1, id.low()), KEEP_MILLIS));
          } else {
            awaitFiring(record);
          }
        },
        new SetTimer(0, id, id, KEEP_MILLIS, 0, someMillis(), body));
  }

  private void awaitFiring(History.Recorded<C, Q> record) {
    if (hasFailed(record)) {
      applied(record, GIVEN_UP); // The timer stays pending.
    } else if (cluster.log().named(nameOf(record)) == null) {
      cluster.system().loop().after(20 * MILLI, () -> awaitFiring(record));
    } else {
      takeResultFromLog(record);
    }
  }

  private void submitLater(Consumer<Outcome> next, ExactlyOnceEntry entry) {
    cluster.system().loop().after(someMillis() * MILLI, () -> repeater.submit(next, entry));
  }

  private long someMillis() {
    return Randoms.between(random, 1, maxWaitMillis);
  }

  private void applied(History.Recorded<C, Q> record, Outcome outcome) {
    byte[] result = outcome.result();
    boolean hasThrown = cluster.log().thrown.contains(nameOf(record));
    if (hasThrown && outcome.kind() == Kind.ROLLED_BACK) {
      caller.settled(record, null);
    } else if (hasThrown && outcome.equals(GIVEN_UP)) {
      caller.settled(record, new ProposalResult.Unknown<>(UnknownReason.RESULT_LOST));
    } else if (result == null) {
      expect(cluster.mayLoseResults() ? Kind.LOST : Kind.RESULT, record, outcome);
      takeResultFromLog(record);
    } else {
      settle(record, result, outcome.term(), outcome.index());
    }
  }

  private void takeResultFromLog(History.Recorded<C, Q> record) {
    AppliedLog.Entry entry = cluster.log().named(nameOf(record));
    if (entry == null) {
      cluster.findings().violated(Checks.TRUE_ANSWERS, record + " counts as applied, but is not");
    } else {
      settle(record, entry.result(), entry.term(), entry.index());
    }
  }

  private void settle(History.Recorded<C, Q> record, byte[] result, long term, long index) {
    caller.settled(record, new ProposalResult.Committed<>(result, States.token(term, index)));
  }

  private void expect(Kind kind, History.Recorded<C, Q> record, Outcome outcome) {
    if (outcome.kind() != kind) {
      cluster.findings().violated(Checks.TRUE_ANSWERS, record + " is answered " + outcome);
    }
  }

  private boolean hasFailed(History.Recorded<C, Q> record) {
    return cluster.log().thrown.contains(nameOf(record)) && indexOf(record) == Long.MAX_VALUE;
  }

  private long indexOf(History.Recorded<C, Q> record) {
    AppliedLog.Entry entry = cluster.log().named(nameOf(record));
    return entry == null ? Long.MAX_VALUE : entry.index();
  }

  private static String nameOf(History.Recorded<?, ?> record) {
    return "#" + record.number();
  }
}

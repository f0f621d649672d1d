package org.raftactors.internal.actor.machine.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.PlainCodecs.TEXT;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.commands.apply.ExactlyOnceState;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.core.once.Envelope;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.ExactlyOnceTable;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.core.once.LaneId;
import org.raftactors.internal.core.once.Skipped;

/** Random rounds of all kinds of requests meet the real table. */
@Tag("long")
class ForecastTest {

  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final int ROUNDS = Integer.getInteger("forecast.rounds", 10_000);

  private final RecordingReplica replica = new RecordingReplica(KIT.system());
  private final SplittableRandom random = new SplittableRandom(1);
  private long lane = 1;
  private long number = 1;

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @Test
  void table_admitsEachRequestThatWasRun() {
    playRounds(ROUNDS, false);

    assertThat(replica.state().writes().lastRefused()).isZero();
    assertThat(replica.counter).isGreaterThan(ROUNDS / 2);
    assertReplayAgrees();
  }

  @Test
  void table_admitsEachRequestThatWasRun_whenItsIdsAreAtTheirBound() {
    for (int i = 0; i < ExactlyOnceTable.MAX_IDS - 3; i++) {
      Payload filler =
          Payload.of(
              new ExactlyOnceEntry.Once(
                      9, new Id(9, i), 0, ExactlyOnceEntry.MAX_DURATION_MILLIS, body("add"))
                  .encode());
      replica.state().replay(new LogEntry(1, 1, 0, EntryKind.HOSTED, filler), null);
    }

    playRounds(ROUNDS / 5, false);

    assertThat(replica.state().writes().lastRefused()).isZero();
  }

  @Test
  void replay_skipsTheSameEntries_afterWrongForecasts() {
    playRounds(60, true);

    assertThat(replica.state().writes().lastRefused()).isPositive();
    assertReplayAgrees();
  }

  private void playRounds(int rounds, boolean wrongly) {
    for (int round = 0; round < rounds; round++) {
      replica.idle(List.of(0, 1000, 1000, 5000, 30_000).get(random.nextInt(5)));
      replica.records = random.nextInt(3) > 0;
      List<Payload> requests = new ArrayList<>();
      for (int left = 1 + random.nextInt(14); left > 0; left--) {
        ExactlyOnceEntry request = request(replica.log.size() + requests.size() + 1);
        Id owner = Envelope.canBeOwned(request) ? new Id(0, random.nextInt(3)) : Envelope.NO_OWNER;
        boolean renews = request instanceof ExactlyOnceEntry.Once && random.nextBoolean();
        requests.add(
            Payload.of(
                random.nextInt(20) == 0
                    ? Envelope.quiet(30_000)
                    : Envelope.encode(request, owner, renews)));
      }
      List<Payload> records = replica.evaluate(requests);
      replica.millis += wrongly ? 4_000 : 0; // Lanes and tickets expire unforeseen.
      records.forEach(replica::apply);
    }
  }

  private ExactlyOnceEntry request(long index) {
    Id id = new Id(0, random.nextInt(3));
    Id other = new Id(0, random.nextInt(20));
    long ttl = 1000L << random.nextInt(6);
    Body commands =
        body(List.of("throw", "foreign", "add", "add", "add", "add", "add").get(random.nextInt(7)));
    Body body = random.nextInt(8) == 0 ? Body.NONE : commands;
    List<ExactlyOnceEntry.Fire> due = replica.state().due(replica.millis + 1000, 9, 999);
    return switch (random.nextInt(16)) {
      case 0, 1, 2 -> new ExactlyOnceEntry.Once(0, other, random.nextInt(2), ttl, body);
      case 3 ->
          random.nextInt(3) > 0
              ? open(index, ttl)
              : new ExactlyOnceEntry.Close(new LaneId(1, lane));
      case 4 -> new ExactlyOnceEntry.Prepare(0, id, ttl, 1000, body);
      case 5, 6 -> new ExactlyOnceEntry.Decide(0, id, random.nextInt(4) > 0, body);
      case 7 -> new ExactlyOnceEntry.SetTimer(0, id, other, 1000, 0, ttl / 4, commands);
      case 8 -> new ExactlyOnceEntry.CancelTimer(0, id, other, 1000);
      case 9, 10 ->
          due.isEmpty() ? new ExactlyOnceEntry.Plain(0, body) : due.get(random.nextInt(due.size()));
      default -> {
        number = Math.max(1, number + random.nextInt(4) - 1);
        yield new ExactlyOnceEntry.Numbered(
            0, new LaneId(1, lane), number, random.nextLong(number), random.nextLong(number), body);
      }
    };
  }

  private ExactlyOnceEntry open(long index, long ttl) {
    lane = index;
    number = 1;
    return new ExactlyOnceEntry.Open(ttl);
  }

  private static Body body(String command) {
    return Body.of(Command.of(TEXT.encode(command)));
  }

  /** Makes the table again as a start does whose rows are at the end of the log. */
  private void assertReplayAgrees() {
    ExactlyOnceState live = replica.state();
    ExactlyOnceState again = ExactlyOnceState.empty(RecordingReplica.PARTITION, 1 << 20, 0);
    again.adopt(live.toStore(replica.log.get(replica.log.size() - 1), OptionalLong.empty()));
    assertThat(again.knowsRefusalsAfter(0)).isTrue();
    replica.log.forEach(entry -> again.replay(entry, null));

    Skipped skipped = again.progress().skipped();
    List<Body> applied = replica.log.stream().map(skipped::appliedBy).toList();
    assertThat(applied)
        .isEqualTo(replica.log.stream().map(live.progress().skipped()::appliedBy).toList());
    assertThat(applied.stream().filter(each -> !each.isEmpty()).count()).isEqualTo(replica.counter);
    assertThat(again.progress().usage()).isEqualTo(live.progress().usage());
    assertThat(again.progress().idRowsMillis()).isEqualTo(live.progress().idRowsMillis());
  }
}

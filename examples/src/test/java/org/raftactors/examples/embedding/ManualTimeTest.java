package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.testkit.GroupTestKit;
import org.raftactors.state.Calls;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/** A group with a real database, under the manual time of Pekko's testkit. */
@SuppressWarnings("NullAway.Init") // Set before each test.
@Tag("long")
class ManualTimeTest {

  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final Duration LONG_DEADLINE = Duration.ofMinutes(5);
  private static final Duration TIMEOUT = Duration.ofHours(1);

  enum Step {
    COUNT,
    /** Has the key "days" count once a day. */
    DAILY,
    TOMORROW,
    CALL,
    TELL_TIME
  }

  record Command(String key, Step step) {}

  record Charge() {}

  private static final class Counts implements DiskMachine<Command, String, Long> {
    @Override
    public Long apply(ApplyContext context, Command command, DiskState state) {
      String key = command.key();
      Rows rows = state.of(key);
      Step step = command.step();
      if (step == Step.COUNT) {
        rows.put("count", Long.class, query(key, state) + 1);
      } else if (step == Step.CALL) {
        rows.call(new Charge());
      } else if (step == Step.TELL_TIME) {
        return context.timestamp().toEpochMilli();
      } else {
        Instant tomorrow = context.timestamp().plus(Duration.ofDays(1));
        rows.schedule("next", tomorrow, new Command(key, Step.TOMORROW));
        if (step == Step.TOMORROW) {
          rows.send("days", new Command("days", Step.COUNT));
        }
      }
      return query(key, state);
    }

    @Override
    public Long query(String key, DiskState state) {
      return state.of(key).get("count", Long.class).orElse(0L);
    }
  }

  private final AtomicInteger attempts = new AtomicInteger();
  private final AtomicInteger ids = new AtomicInteger();
  private final Semaphore hanging = new Semaphore(0);
  private volatile int failures;
  private volatile int hangs;
  private ActorTestKit kit;
  private ManualTime time;
  private GroupTestKit faults;
  private RaftGroup<Command, String, Long> group;
  private RaftClient<Command, String, Long> client;

  @BeforeEach
  void start(@TempDir Path data) {
    var directory = Map.of("raft-actors.persistence.rocksdb.store.directory", data.toString());
    var settings = ManualTime.config().withFallback(ConfigFactory.parseMap(directory));
    kit = ActorTestKit.create(ConfigFactory.load(settings));
    time = ManualTime.get(kit.system());
    Calls<Command> calls =
        Calls.of(Command.class)
            .on("charge", Charge.class, (call, charge) -> charge(call.key()))
            .limit(16, TIMEOUT);
    var codecs =
        Codecs.of(Command.class, String.class, Long.class).withKeys(Command::key, key -> key);
    var factory = StateStore.get(kit.system()).recording(new Counts(), calls);
    group = RaftGroup.of(kit.system(), "counts", 3, RaftApplication.of(codecs, factory));
    client = group.client();
    faults = GroupTestKit.of(kit.system(), "counts", 3);
    for (int number = 1; number <= 3; number++) {
      kit.spawn(group.replica(number));
    }
  }

  @AfterEach
  void stop() {
    ActorTestKit.shutdown(kit.system(), PATIENCE, true);
  }

  private Command charge(String key) throws IOException, InterruptedException {
    int attempt = attempts.incrementAndGet();
    if (attempt <= failures) {
      throw new IOException("no answer");
    } else if (attempt <= hangs) {
      hanging.release();
      new CountDownLatch(1).await();
    }
    return new Command(key, Step.COUNT);
  }

  private CompletableFuture<ProposalResult<Long>> send(String key, Step step, String id) {
    return client
        .proposeOnce(new Command(key, step), RequestId.of(id, ""), LONG_DEADLINE)
        .toCompletableFuture();
  }

  private long write(String key, Step step) {
    return send(key, step, "id-" + ids.incrementAndGet()).join().resultOrThrow();
  }

  private long count(String key) {
    return result(client.read(key, ReadLevel.LINEARIZABLE, PATIENCE)).resultOrThrow();
  }

  private static <T> T result(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  @Test
  void scheduledCommandsAndIds_followTheClockToTheMillisecond() {
    Instant start = faults.now();
    assertThat(send("once", Step.COUNT, "id").join().resultOrThrow()).isEqualTo(1);
    var unawaited = send("a", Step.DAILY, "daily");

    time.timePasses(Duration.ofHours(23));
    assertThat(unawaited).isCompleted();
    assertThat(send("once", Step.COUNT, "id").join().resultOrThrow()).isEqualTo(1);
    time.timePasses(Duration.ofHours(1).minusMillis(1));
    assertThat(count("days")).isZero();
    time.timePasses(Duration.ofMillis(1));
    assertThat(count("days")).isEqualTo(1);

    time.timePasses(Duration.ofHours(1));
    var second = client.readWhen("days", days -> days >= 2, Duration.ofHours(23).plusMillis(1));
    var never = client.readWhen("days", days -> days >= 2, Duration.ofHours(22));
    time.timePasses(Duration.ofDays(29).minusHours(1));
    assertThat(count("days")).isEqualTo(30);
    assertThat(result(second).resultOrThrow()).isEqualTo(2);
    assertThat(((Rejection) result(never)).cause()).isEqualTo(RejectCause.WAIT_EXPIRED);
    assertThat(send("once", Step.COUNT, "id").join().resultOrThrow()).isEqualTo(2);
    assertThat(faults.now()).isEqualTo(start.plus(Duration.ofDays(30)));
    assertThat(write("a", Step.TELL_TIME)).isEqualTo(faults.now().toEpochMilli());
  }

  @Test
  void calls_areRetriedAndTimeOut_byTheClock() {
    failures = 2;
    hangs = 3;
    write("a", Step.CALL);
    time.timePasses(Duration.ofMillis(199));
    assertThat(attempts).hasValue(1);

    time.timePasses(TIMEOUT.minusSeconds(1));
    assertThat(attempts).hasValue(3);
    assertThat(count("a")).isZero();

    time.timePasses(Duration.ofSeconds(20));
    assertThat(count("a")).isEqualTo(1);
    assertThat(attempts).hasValue(4);
  }

  @Test
  void hangingCall_isRepeatedLongBeforeItsTimeout_ifItsLeaderIsStoppedOrCutOff()
      throws InterruptedException {
    hangs = 2;
    write("a", Step.CALL);
    hanging.acquire();
    int first = faults.leader();

    faults.stop(first);
    hanging.acquire();
    kit.spawn(group.replica(first));
    int second = faults.leader();
    faults.cut(second);
    assertThat(faults.leader()).isNotEqualTo(second);
    time.timePasses(Duration.ofSeconds(20));

    assertThat(count("a")).isEqualTo(1);
    assertThat(attempts).hasValue(3);
  }

  @Test
  void requests_endAtTheirDeadlines_withoutAMajority() {
    write("a", Step.COUNT);
    faults.cut(1);
    faults.cut(2);
    faults.cut(3);
    var write = send("a", Step.COUNT, "id");
    var read = client.read("a", ReadLevel.LINEARIZABLE, LONG_DEADLINE);

    time.timePasses(Duration.ofMinutes(1));
    assertThat(write).isNotDone();
    time.timePasses(Duration.ofMinutes(4));
    assertThat(write).succeedsWithin(PATIENCE).isInstanceOf(ProposalResult.Rejected.class);
    assertThat(read).succeedsWithin(PATIENCE).isInstanceOf(ReadResult.Rejected.class);

    faults.heal();
    assertThat(write("a", Step.COUNT)).isEqualTo(2);
    assertThatThrownBy(() -> faults.cut(4)).hasMessageContaining("the numbers 1 to 3");
  }
}

package org.raftactors.internal.actor.machine.host;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.PlainCodecs;
import org.raftactors.RaftPartition;
import org.raftactors.Read;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.ReplicaContext;
import org.raftactors.ReplicaSpec;
import org.raftactors.StateMachine;
import org.raftactors.StateMachineFactory;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.Ledger;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ReplicaEnvironment;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.actor.machine.Tenancies;
import org.raftactors.internal.actor.machine.answering.ReadQueue;
import org.raftactors.internal.actor.machine.answering.UnansweredRequests;
import org.raftactors.internal.actor.machine.starting.RecoveredStateMachine;
import org.raftactors.internal.actor.machine.starting.ReplayCheck;
import org.raftactors.internal.commands.apply.ExactlyOnceState;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.snapshot.SnapshotPostponed;
import org.raftactors.internal.commands.snapshot.SnapshotTaker;
import org.raftactors.internal.core.ApplyBatch;
import org.raftactors.internal.core.Round;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.core.write.WriteMark;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** What a leader's host holds back while its state may be wrong. Its replay ends at entry 2. */
class HostReplayTest {

  private static final Duration CEILING = Duration.ofSeconds(60);
  private static final ReplicaId ONE = new ReplicaId(1);
  private static final Codec<String> COMMANDS = CborCodec.of(String.class);
  private static final byte[] READABLE = COMMANDS.encode("c");
  private static final byte[] UNREADABLE = {-1};

  private static final ActorTestKit kit = ActorTestKit.create();

  /** Counts how often a relay has looked for messages. */
  private final AtomicInteger scans = new AtomicInteger();

  private final RecordingReplica recorder = new RecordingReplica(kit.system());
  private final TestProbe<RaftPartition.Command> shell = kit.createTestProbe();
  private ActorRef<HostMessage> host;

  @AfterAll
  static void stop() {
    kit.shutdownTestKit();
  }

  @Test
  void replay_holdsBackQueriesMessagesAndSnapshots_untilItsMark() {
    startHost();

    apply(1, READABLE);
    assertThat(answersQueries()).isFalse();
    assertThat(scans).hasValue(0);
    assertThat(view())
        .isInstanceOfSatisfying(
            SnapshotTaker.NotTaken.class,
            none -> assertThat(none.failure()).isInstanceOf(SnapshotPostponed.class));

    apply(2, READABLE);
    assertThat(answersQueries()).isTrue();
    assertThat(scans).hasValue(1);
    assertThat(view()).isInstanceOf(SnapshotTaker.Taken.class);
  }

  @Test
  void blockedReplay_holdsBackQueriesAndMessages() {
    startHost();

    apply(1, READABLE);
    apply(2, UNREADABLE);

    assertThat(answersQueries()).isFalse();
    assertThat(scans).hasValue(0);
  }

  @Test
  void messages_wait_whileTheStateIsDisputed() {
    startHost();
    apply(1, READABLE);

    host.tell(new HostMessage.Disputed(true));
    apply(2, READABLE);
    assertThat(answersQueries()).isTrue();
    assertThat(scans).hasValue(0);

    host.tell(new HostMessage.Disputed(false));
    assertThat(answersQueries()).isTrue();
    assertThat(scans).hasValue(1);
  }

  @Test
  void host_evaluatesNothing_whileItsStateIsUncheckedOrDisputed() {
    startHost();
    apply(1, READABLE);
    assertThat(evaluate(2)).isEmpty();

    apply(2, READABLE);
    assertThat(evaluate(3)).hasSize(1);

    host.tell(new HostMessage.Disputed(true));
    assertThat(evaluate(3)).isEmpty();
  }

  private List<Payload> evaluate(long index) {
    LogEntry entry = new LogEntry(index, 1, index, EntryKind.COMMAND, Payload.of(READABLE));
    host.tell(
        new HostMessage.Evaluate(
            new Round(List.of(entry), List.of("nobody"), List.of(0L), 1, false, 0)));
    while (true) {
      if (shell.receiveMessage(CEILING) instanceof ShellMessage.Evaluated answer) {
        return answer.records();
      }
    }
  }

  @BeforeEach
  void withoutHost() {
    host = kit.system().ignoreRef();
  }

  private void startHost() {
    ReplicaBlueprint<String, String, String> blueprint =
        new ReplicaBlueprint<>(
            PartitionSettings.of(
                ConfigFactory.parseString(
                        "raft-actors.partition { read-journal-plugin-id = none,"
                            + " snapshot-directory = unused }")
                    .withFallback(ConfigFactory.defaultReference())),
            new ReplicaSpec("c", new PartitionId(1), ONE, List.of(ONE)),
            new Codecs<>(COMMANDS, PlainCodecs.TEXT, PlainCodecs.TEXT),
            new LedgersWithMessages(),
            failure -> false,
            ReplicaEnvironment.standard(ProcessEnvironment.real()));
    DurableState log =
        DurableState.initial(SnapshotBase.initial(Configuration.ofVoters(List.of(ONE))));
    ReplayCheck replay = new ReplayCheck(new WriteMark(2, 0, 0));
    host =
        kit.spawn(
            StateMachineHost.create(
                RecoveredStateMachine.of(
                    blueprint, new Tenancies().request(kit.system(), blueprint), log),
                new UnansweredRequests().progress(),
                shell.ref(),
                new StateMachineHost.Surroundings(
                    () -> 1, size -> {}, stored -> {}, () -> {}, replay)));
  }

  private void apply(long index, byte[] command) {
    LogEntry entry = new LogEntry(index, 1, index, EntryKind.COMMAND, Payload.of(command));
    host.tell(new HostMessage.Apply(new ApplyBatch(List.of(entry), new Object[1], 1)));
  }

  private boolean answersQueries() {
    TestProbe<ReadResult<String>> reader = kit.createTestProbe();
    host.tell(
        new HostMessage.Query(
            new ReadQueue.Place(
                Read.of(PlainCodecs.TEXT, "all", ReadLevel.stale(CEILING), reader.ref()),
                Long.MAX_VALUE,
                0)));
    return reader.receiveMessage(CEILING) instanceof ReadResult.Answered;
  }

  private SnapshotTaker.Command view() {
    TestProbe<SnapshotTaker.Command> taker = kit.createTestProbe();
    host.tell(new HostMessage.TakeView(false, taker.ref()));
    return taker.receiveMessage(CEILING);
  }

  /** Makes ledgers that claim to have a waiting message. */
  private final class LedgersWithMessages implements StateMachineFactory<String, String, String> {

    @Override
    public StateMachine<String, String, String> create(PartitionId partition) {
      return new Ledger();
    }

    @Override
    public StateMachine<String, String, String> create(ReplicaContext replica) {
      Object post =
          Proxy.newProxyInstance(
              Post.class.getClassLoader(),
              new Class<?>[] {Post.class},
              (proxy, method, arguments) ->
                  switch (method.getName()) {
                    case "backlog" -> new Post.Backlog(1, 0, 0);
                    case "isCounted" -> true;
                    case "timetable" -> new NothingScheduled();
                    case "stored" ->
                        new StoredTimers(ExactlyOnceState.empty(new PartitionId(1), 0, 0));
                    case "records" -> recorder.records();
                    case "forwarded" -> List.of();
                    case "scan" -> {
                      scans.incrementAndGet();
                      yield new Post.Page(List.of(), null);
                    }
                    default -> null;
                  });
      ((Post.Context) replica).attach((Post) post, recorder);
      return new Ledger();
    }
  }

  private static final class NothingScheduled implements Post.Schedule {
    @Override
    public Map<String, List<Post.Due>> dueOf(List<String> keys, long now) {
      return Map.of();
    }

    @Override
    public Post.@Nullable Overdue overdue() {
      return null;
    }

    @Override
    public long nextMillis() {
      return Long.MAX_VALUE;
    }

    @Override
    public List<Letter> findDue(long now, HeapShare memory) {
      return List.of();
    }

    @Override
    public void forget() {}
  }
}

package org.raftactors.internal.network.remoting;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.Describe;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.RaftPartition;
import org.raftactors.Read;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.Token;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.support.codec.MessagePart;
import org.raftactors.internal.support.requests.BatchResults;
import org.raftactors.internal.support.requests.ProposeBatch;

/** A client, a relay and a replica in three actor systems with real remoting. */
@Tag("long")
class RequestRelayTest {

  private static final Duration CEILING = Duration.ofSeconds(60);
  private static final Token TOKEN = new Token(new PartitionId(1), 1, 2, 3);
  private static final ActorTestKit CLIENT = kit();
  private static final ActorTestKit RELAY = kit();
  private static final ActorTestKit LEADER = kit();
  private static final TestProbe<RaftPartition.Command> REPLICA = LEADER.createTestProbe();

  private final TestProbe<Object> asker = CLIENT.createTestProbe();

  private static ActorTestKit kit() {
    return ActorTestKit.create(
        ConfigFactory.parseString(
                """
                pekko.actor.provider = remote
                pekko.remote.artery {
                  canonical { hostname = "127.0.0.1", port = 0 }
                  advanced.maximum-frame-size = 32 KiB
                }
                """)
            .withFallback(ConfigFactory.load()));
  }

  @BeforeAll
  static void open() {
    String path = ActorRefResolver.get(LEADER.system()).toSerializationFormat(REPLICA.getRef());
    ActorRef<RaftPartition.Command> replica =
        ActorRefResolver.get(RELAY.system()).resolveActorRef(path);
    RequestRelay.open(
        RELAY.system(),
        "relay",
        (node, name) ->
            Optional.of(replica).filter(any -> node.equals("n1") && name.equals("p-1")));
  }

  @AfterAll
  static void stop() {
    Stream.of(CLIENT, RELAY, LEADER).forEach(kit -> ActorTestKit.shutdown(kit.system(), CEILING));
  }

  private static ActorRef<RaftPartition.Command> way(String path) {
    return ActorRefResolver.get(CLIENT.system())
        .resolveActorRef(RELAY.system().address() + "/temp/relay/" + path);
  }

  private static void send(RaftPartition.Command request, int bytes) {
    ActorRef<RaftPartition.Command> way = way("n1/p-1");
    way.tell(LargeMessages.get(CLIENT.system()).fit(way, request, bytes));
  }

  private static RaftPartition.Command received() {
    RaftPartition.Command whole = null;
    while (whole == null) {
      RaftPartition.Command next = REPLICA.receiveMessage(CEILING);
      whole =
          next instanceof MessagePart part ? LargeMessages.get(LEADER.system()).join(part) : next;
    }
    return whole;
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 100_000})
  void proposal_passesTheRelayWithItsResult(int bytes) {
    send(
        new ProposeBatch(7, List.of(Payload.of(new byte[bytes])), asker.getRef().narrow(), 1),
        bytes);

    ProposeBatch batch = (ProposeBatch) received();
    assertThat(batch.commands().get(0).length()).isEqualTo(bytes);
    assertThat(batch.generation()).isEqualTo(1);
    assertThat(batch.replyTo().path().address()).isEqualTo(RELAY.system().address());
    var done =
        new BatchResults(
            batch.id(), 0, List.of(new ProposalResult.Committed<>(new byte[bytes], TOKEN)));
    LargeMessages.get(LEADER.system()).answerCommand(batch.replyTo(), done, bytes, done);

    BatchResults results = asker.expectMessageClass(BatchResults.class, CEILING);
    assertThat(results.batch()).isEqualTo(7);
    assertThat(((ProposalResult.Committed<byte[]>) results.results().get(0)).result())
        .hasSize(bytes);
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 100_000})
  void read_passesTheRelayWithItsAnswer(int bytes) {
    send(new Read(Payload.of(new byte[bytes]), ReadLevel.LEASE, true, asker.getRef(), 1), bytes);

    Read read = (Read) received();
    assertThat(read.level()).isEqualTo(ReadLevel.LEASE);
    assertThat(read.replyTo().path().address()).isEqualTo(RELAY.system().address());
    Object done = new ReadResult.Answered<>(new byte[bytes], TOKEN);
    LargeMessages.get(LEADER.system())
        .answerRead(read.replyTo().unsafeUpcast(), done, bytes, done, done);

    ReadResult.Answered<?> answer = asker.expectMessageClass(ReadResult.Answered.class, CEILING);
    assertThat((byte[]) answer.result()).hasSize(bytes);
  }

  @Test
  void wrongPaths_loseOnlyTheirOwnMessages() {
    for (String path : List.of("n2/p-1", "n1/p-1/more", "no.address")) {
      way(path).tell(new Describe(asker.getRef().narrow()));
    }
    send(new Read(Payload.of(new byte[1]), ReadLevel.LEASE, true, asker.getRef(), 1), 1);

    assertThat(received()).isInstanceOf(Read.class);
  }
}

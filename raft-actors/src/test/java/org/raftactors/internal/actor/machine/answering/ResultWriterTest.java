package org.raftactors.internal.actor.machine.answering;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.raftactors.PlainCodecs;

/** Results that are larger than a message between nodes. */
class ResultWriterTest {

  private static final ActorTestKit KIT =
      ActorTestKit.create(
          ConfigFactory.parseString(
                  """
                  pekko.actor.provider = remote
                  pekko.remote.artery {
                    canonical { hostname = "127.0.0.1", port = 0 }
                    advanced.maximum-frame-size = 32 KiB
                  }
                  """)
              .withFallback(ConfigFactory.load()));

  private static final ActorRef<byte[]> HERE = KIT.<byte[]>createTestProbe().getRef();

  /** Nothing is ever sent there. */
  private static final ActorRef<byte[]> ELSEWHERE =
      ActorRefResolver.get(KIT.system()).resolveActorRef("pekko://other@127.0.0.1:1/user/asker");

  private final ResultWriter<byte[]> results =
      new ResultWriter<>(PlainCodecs.BYTES, KIT.system(), "the replica");

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @Test
  void largeResult_isRefusedToOtherNodesOnly() {
    byte[] large = new byte[(16 << 20) + 1];
    for (ResultWriter.Kind kind : ResultWriter.Kind.values()) {
      assertThat(results.encode(large, kind, HERE)).hasSameSizeAs(large);
      assertThatThrownBy(() -> results.encode(large, kind, ELSEWHERE))
          .isInstanceOf(ResultWriter.TooLarge.class)
          .hasMessageContainingAll("16777217 bytes", "16777216");
      assertThat(results.encode(new byte[16 << 20], kind, ELSEWHERE)).hasSize(16 << 20);
    }
  }

  @Test
  void firstLargeResultOfEachKind_isLogged() {
    byte[] large = new byte[(16 << 20) + 1];
    LoggingTestKit.warn("the proposer gets RESULT_LOST")
        .withOccurrences(1)
        .expect(
            KIT.system(),
            () -> {
              results.encode(large, ResultWriter.Kind.COMMAND, HERE);
              return results.encode(large, ResultWriter.Kind.COMMAND, HERE);
            });
    LoggingTestKit.warn("the reader gets TOO_LARGE")
        .withOccurrences(1)
        .expect(KIT.system(), () -> results.encode(large, ResultWriter.Kind.QUERY, HERE));
  }
}

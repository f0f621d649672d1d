package org.raftactors.internal.network.remoting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Answers beyond a frame, between two actor systems. */
@Tag("long")
class LargeMessagesTest {

  private static final Duration CEILING = Duration.ofSeconds(60);
  private static final ActorTestKit SENDER = kit();
  private static final ActorTestKit ASKER = kit();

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

  @AfterAll
  static void stop() {
    ActorTestKit.shutdown(SENDER.system(), CEILING);
    ActorTestKit.shutdown(ASKER.system(), CEILING);
  }

  @Test
  void largeAnswer_arrivesWhereItIsTaken_withinABound() {
    TestProbe<String> asker = ASKER.createTestProbe();
    String path = ActorRefResolver.get(ASKER.system()).toSerializationFormat(asker.getRef());
    ActorRef<String> remote = ActorRefResolver.get(SENDER.system()).resolveActorRef(path);
    LargeMessages large = LargeMessages.get(SENDER.system());
    String answer = "abcdefg".repeat(20_000);

    large.answerRead(remote, answer, answer.length(), "too large", "busy");
    assertThat(asker.receiveMessage(CEILING)).as("as in the first release").isEqualTo("too large");

    LargeMessages.get(ASKER.system());
    await()
        .atMost(CEILING)
        .until(
            () -> {
              for (int i = 0; i < 8; i++) {
                large.answerRead(remote, answer, 16 << 20, "too large", "busy");
              }
              return asker.receiveSeveralMessages(8, CEILING).containsAll(List.of(answer, "busy"));
            });
    await("its room is free again")
        .atMost(CEILING)
        .until(
            () -> {
              large.answerRead(remote, answer, 16 << 20, "too large", "busy");
              return asker.receiveMessage(CEILING).equals(answer);
            });

    // A page of a stream is a little larger than the largest command.
    large.answerCommand(remote, answer, (16 << 20) + 400, "lost");
    assertThat(asker.receiveMessage(CEILING)).isEqualTo(answer);
  }
}

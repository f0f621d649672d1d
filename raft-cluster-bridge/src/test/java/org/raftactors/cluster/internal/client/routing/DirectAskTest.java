package org.raftactors.cluster.internal.client.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;

class DirectAskTest {

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @Test
  void successorAtTheSameAddress_cannotGetTheAnswersOfItsPredecessor() {
    assertThat(firstReplyAddress()).isNotEqualTo(firstReplyAddress());
  }

  private static String firstReplyAddress() {
    ActorTestKit kit = ActorTestKit.create("restarted");
    try {
      TestProbe<ActorRef<String>> seen = kit.createTestProbe();
      ActorRef<ActorRef<String>> replica =
          kit.spawn(
              Behaviors.receiveMessage(
                  replyTo -> {
                    seen.ref().tell(replyTo);
                    return Behaviors.same();
                  }),
              "p-1");
      var unused =
          DirectAsk.<ActorRef<String>, String>stage(
              replica, replyTo -> replyTo, PATIENCE, kit.system());
      return seen.receiveMessage(PATIENCE).path().toSerializationFormat();
    } finally {
      kit.shutdownTestKit();
    }
  }
}

package org.raftactors.state.internal.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.PlainCodecs.TEXT;

import com.typesafe.config.ConfigFactory;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.internal.commands.post.OfflinePost;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.internal.support.codec.ValueCheck;

/** What a leader with tight limits does with new values and keys, and with stored ones. */
class LoweredLimitsTest {

  record Tree(List<Tree> children) {
    static Tree of(int height) {
      return new Tree(height == 1 ? List.of() : List.of(of(height - 1)));
    }
  }

  private static final String LONG = "\u20ac\u20ac\u20ac";
  private static final ValueCheck TIGHT =
      ValueCheck.of(
          ConfigFactory.parseString("raft-actors.codecs { max-depth = 10, max-key-bytes = 8 }")
              .withFallback(ConfigFactory.defaultReference()));

  private final TestReplica replica =
      new TestNode()
          .startRecorder(new OfflinePost(TestNode.context(1).spec(), () -> TestNode.KEYS, TEXT));
  private final Recorder recorder = ((RowsMachine<?, ?, ?>) replica.machine).recorder();

  private Object run(ApplyContext context, TestNode.Step command) {
    return recorder.draft(TIGHT).run(context, command, true, new Changes());
  }

  private Object run(TestNode.Step command) {
    return run(replica.nextEntry(), command);
  }

  private static TestNode.Step put(String key, int height) {
    return state -> {
      state.of(key).put("tree", Tree.class, Tree.of(height));
      return "stored";
    };
  }

  private static TestNode.Step send(String from, String to) {
    return state -> {
      try {
        state.of(from).send(to, "message");
      } catch (IllegalArgumentException e) {
        return "caught";
      }
      return "sent";
    };
  }

  @Test
  void newDeepRowOrLongKey_failsItsCommand() {
    String excess = "has 9 bytes, but raft-actors.codecs.max-key-bytes allows 8";

    assertThat(run(put("12345678", 5))).isEqualTo("stored");
    assertThatThrownBy(() -> run(put("k", 6))).hasMessageContaining("max-depth = 10");
    assertThatThrownBy(() -> run(put(LONG, 1))).hasMessageContaining(excess);
    assertThatThrownBy(() -> run(send(LONG, "k"))).hasMessageContaining(excess);
    assertThatThrownBy(() -> run(send("k", LONG))).hasMessageContainingAll("target key", excess);
    assertThatThrownBy(
            () ->
                run(
                    state -> {
                      state.of(LONG).schedule("later", Instant.EPOCH, "command");
                      return "scheduled";
                    }))
        .hasMessageContaining(excess);
  }

  @Test
  void recordOfAnotherLeader_isWrittenAndItsKeyAndRowStayUsable() {
    Changes changes = new Changes();
    recorder.draft().run(replica.nextEntry(), put(LONG, 20), true, changes);
    recorder.redo(replica.nextEntry(), changes.endCommand());
    replica.end();

    assertThat(run(state -> state.of(LONG).get("tree", Tree.class).orElseThrow()))
        .isEqualTo(Tree.of(20));
    assertThat(run(put(LONG, 1))).isEqualTo("stored");
    assertThat(run(send(LONG, "k"))).isEqualTo("sent");
  }

  @Test
  void waitingMessage_reachesItsLongKeyAndCanBeAnswered() {
    assertThat(run(message("k", LONG), put(LONG, 1))).isEqualTo("stored");
    assertThat(run(message(LONG, "k"), send("k", LONG))).isEqualTo("sent");
  }

  @Test
  void rowBeyondARecord_failsItsCommand_whenItCatchesThat() {
    TestNode.Step large =
        state -> {
          try {
            state.of("k").put("row", TEXT, "x".repeat(Changes.MAX_BYTES + 1));
          } catch (RuntimeException e) {
            return "caught";
          }
          return "stored";
        };

    assertThatThrownBy(() -> run(large))
        .isInstanceOf(Changes.OutcomeTooLargeException.class)
        .rootCause()
        .hasMessageContaining("has 4194305 bytes");
  }

  private ApplyContext message(String from, String to) {
    ApplyContext entry = replica.nextEntry();
    return (ApplyContext)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {ApplyContext.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "sender" -> Optional.of(from);
                  case "target" -> Optional.of(to);
                  default -> method.invoke(entry, arguments);
                });
  }
}

package org.raftactors.testkit.internal.actors;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.raftactors.PlainCodecs;
import org.raftactors.internal.commands.calls.CallKind;
import org.raftactors.internal.commands.calls.PendingCall;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.core.post.Letter;

class CallJudgeTest {

  private static final CallKind KIND =
      new CallKind(
          "kind",
          String.class,
          PlainCodecs.TEXT,
          (call, request) -> CompletableFuture.completedStage("paid"),
          1,
          Duration.ofSeconds(1));

  private final CallJudge judge = new CallJudge();

  @Test
  void attempt_isAMistake_beforeItsCommit() {
    assertThatThrownBy(() -> judge.begins(attempt("1"))).hasMessageContaining("not committed");

    commitAndAnswer("1");
    assertThatCode(() -> judge.begins(attempt("1"))).doesNotThrowAnyException();
  }

  @Test
  void secondEnd_isAMistake_unlessAnotherCallExplainsIt() {
    commitAndAnswer("1");
    assertThatThrownBy(() -> deliver("paid", "paid")).hasMessageContaining("ends twice");
    assertThatThrownBy(() -> deliver("paid", "late")).hasMessageContaining("ends twice");

    commitAndAnswer("2");
    assertThatCode(() -> deliver("paid", "late")).doesNotThrowAnyException();
    assertThatThrownBy(() -> deliver("paid", "late", "late")).hasMessageContaining("ends twice");
  }

  @Test
  void commandThatIsAlsoScheduledWithoutACall_isNoMistake() {
    commitAndAnswer("1");
    Changes changes = new Changes();
    changes.add(Changes.Kind.SCHEDULE, bytes("a"), bytes("reminder"), bytes("the timelate"));
    judge.recorded(changes.endCommand());

    assertThatCode(() -> deliver("paid", "late")).doesNotThrowAnyException();
  }

  private static TestedCall attempt(String id) {
    return new TestedCall(KIND, new PendingCall("a", id, "kind", 0, 0), "request");
  }

  private void commitAndAnswer(String id) {
    Changes changes = new Changes();
    changes.add(Changes.Kind.CALL, bytes("a"), bytes(id), bytes("request"));
    changes.add(Changes.Kind.SCHEDULE, bytes("a"), bytes(id), bytes("the timelate"));
    judge.recorded(changes.endCommand());
    judge.answered(attempt(id), attempt(id).run(PlainCodecs.TEXT));
  }

  private void deliver(String... commands) {
    judge.checkEnds(
        Stream.of(commands).map(it -> Letter.none("a", "a").followedBy(0, bytes(it))).toList());
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}

package org.raftactors.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.raftactors.PlainCodecs.TEXT;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.internal.commands.calls.CallKind;
import org.raftactors.internal.commands.calls.CallOutcome;
import org.raftactors.internal.commands.calls.PendingCall;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.support.codec.ValueCheck;
import org.raftactors.internal.support.monitoring.LogText;

class CallsTest {

  private record Mail(String to) {}

  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Calls<String> NONE = Calls.of(String.class);
  private static final Calls<String> MAIL = NONE.on("mail", Mail.class, (call, it) -> null);
  private static final Codec<String> KEYED =
      new Codecs<>(TEXT, TEXT, TEXT).withKeys(it -> it.substring(0, 1), it -> it).command();

  @Test
  void limit_appliesToTheLastKindOfANewInstance() {
    Calls<String> both = MAIL.on("text", String.class, (call, it) -> it).limit(3, SECOND);

    assertThat(both.kinds())
        .map(CallKind::name, CallKind::places, CallKind::timeout)
        .containsExactly(tuple("mail", 16, Duration.ofSeconds(30)), tuple("text", 3, SECOND));
    assertThat(MAIL).hasToString("Calls[mail]");
  }

  @Test
  void rate_isRoundedDownKeptByLimitAndChecked() {
    assertThat(MAIL.rate(3, SECOND).limit(5, SECOND).kinds())
        .map(CallKind::spacingNanos, CallKind::places)
        .containsExactly(tuple(333_333_334L, 5));
    assertThatThrownBy(() -> MAIL.rate(0, SECOND)).hasMessage("attempts = 0: must be at least 1");
    assertThatThrownBy(() -> MAIL.rate(1, Duration.ZERO))
        .hasMessage("period = PT0S: must be from 1 ms to a day");
    assertThatThrownBy(() -> NONE.rate(1, SECOND)).hasMessageStartingWith("rate applies to");
  }

  @Test
  @SuppressWarnings("NullAway")
  void badInput_isNamedWithItsRule() {
    assertThatThrownBy(() -> MAIL.on("mail", String.class, (call, it) -> it))
        .hasMessage("kind = 'mail': each kind needs its own name, but this one is taken");
    assertThatThrownBy(() -> MAIL.on("letter", Mail.class, (call, it) -> ""))
        .hasMessageContaining("$Mail: each request must belong to one kind, but the kind 'mail'");
    assertThatThrownBy(() -> MAIL.on("any", Object.class, Codec.of(Object.class), (call, it) -> ""))
        .hasMessageContaining("java.lang.Object: each request must belong to one kind");
    assertThatThrownBy(() -> NONE.on("a", Mail.class, null, (call, it) -> "")).hasMessage("codec");
    for (String name : new String[] {"", " ", "a\nb", "a".repeat(65)}) {
      assertThatThrownBy(() -> NONE.on(name, Mail.class, (call, it) -> ""))
          .hasMessageContaining("must have 1 to 64 characters");
    }
    assertThatThrownBy(() -> NONE.on(null, Mail.class, (call, it) -> "")).hasMessage("kind");
    assertThatThrownBy(() -> NONE.on("a", null, (call, it) -> "")).hasMessage("type");
    assertThatThrownBy(() -> NONE.onAsync("a", Mail.class, null)).hasMessage("handler");
    assertThatThrownBy(() -> NONE.on("a", long.class, (call, it) -> ""))
        .hasMessageStartingWith("type = long: must not be primitive");
    assertThatThrownBy(() -> MAIL.limit(0, SECOND))
        .hasMessage("attempts = 0: must be from 1 to 10000");
    assertThatThrownBy(() -> MAIL.limit(1, Duration.ZERO))
        .hasMessage("timeout = PT0S: must be from 1 ms to a day");
    assertThatThrownBy(() -> NONE.limit(1, SECOND)).hasMessageContaining("after on or onAsync");
  }

  private static Letter attempt(Calls<String> calls, Object request) throws Exception {
    PendingCall call = new PendingCall("k", "id", "kind", 0, 0);
    var stage = calls.kinds().get(0).handler().start(call, request);
    return CallOutcome.of(call, stage.toCompletableFuture().join(), KEYED, ValueCheck.REFUSE);
  }

  @Test
  void attempt_givesTheCommandOfTheHandlerOrNone() throws Exception {
    var echo = NONE.on("kind", String.class, (call, it) -> call.key() + call.id() + it);

    assertThat(CallOutcome.commandOf(attempt(echo, "!"))).asString().isEqualTo("kid!");
    assertThat(CallOutcome.commandOf(attempt(MAIL, new Mail("a")))).isNull();
  }

  @Test
  void attempt_fails_whenTheHandlerThrowsOrItsOutcomeCouldNotArrive() throws Exception {
    var echo = NONE.on("kind", String.class, (call, it) -> it);
    var throwing =
        NONE.on(
            "kind",
            String.class,
            (call, it) -> {
              throw new IOException("down");
            });
    var withoutStage = NONE.onAsync("kind", String.class, (call, it) -> null);
    int room = Letter.MAX_WEIGHT - 132;

    assertThatThrownBy(() -> attempt(throwing, "a")).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> attempt(withoutStage, "a"))
        .satisfies(
            it ->
                assertThat(LogText.quote(it)).contains("return a stage").doesNotContain("in full"));
    assertThatThrownBy(() -> attempt(echo, "other")).hasMessageContaining("names another key");
    assertThat(CallOutcome.commandOf(attempt(echo, "k".repeat(room)))).hasSize(room);
    assertThatThrownBy(() -> attempt(echo, "k".repeat(room + 1))).hasMessageContaining("at most");
  }
}

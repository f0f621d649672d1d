package org.raftactors.internal.support.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.raftactors.CborCodec;
import org.raftactors.PlainCodecs;
import org.raftactors.StorageFailure;

/** What the log shows of an exception of the application. */
class LogTextTest {

  @Test
  void redactedException_namesItsClassAndTheLoggerThatShowsItsMessage() {
    Throwable thrown = new IllegalStateException("secret", new IOException("secret"));

    Throwable logged = LogText.redact(LogText.redact(thrown));

    assertThat(logged.getMessage())
        .startsWith("java.lang.IllegalStateException (")
        .containsOnlyOnce("org.raftactors.payloads is at TRACE")
        .doesNotContain("secret");
    assertThat(logged.getCause()).hasMessageNotContaining("secret");
    assertThat(LogText.rootClass(logged)).isEqualTo("java.io.IOException");
  }

  @Test
  void quotedException_losesItsMessage_withAnyContent() {
    String status = "p1: " + LogText.quote(new IOException("a] [in full: \nsecret"));

    assertThat(status).contains("secret");
    assertThat(LogText.withoutQuotes(status)).isEqualTo("p1: java.io.IOException");
  }

  @Test
  void sentenceOfTheLibrary_isShown_withoutTheMessagesAroundIt() {
    Throwable own = catchThrowable(() -> PlainCodecs.TEXT.decode(new byte[] {-1}, 0, 1));

    Throwable logged = LogText.redact(new IllegalStateException("secret", own));

    assertThat(logged).hasMessageNotContaining("secret").cause().hasMessageContaining("not UTF-8");
  }

  @Test
  void sentenceOfTheLibrary_isHidden_whenItQuotesItsCause() {
    byte[] text = CborCodec.of(String.class).encode("secret");
    Throwable own = catchThrowable(() -> CborCodec.of(Long.class).decode(text, 0, text.length));

    assertThat(own).hasMessageContaining("secret");
    assertThat(LogText.redact(own)).hasMessageNotContaining("secret");
  }

  @Test
  void storageFailure_hidesOnlyTheMessageOfItsDatabase() {
    var thrown = new StorageFailure("cannot commit", new IllegalStateException("row secret"));

    assertThat(ApplicationFailures.storageFailureIn(thrown))
        .hasMessage("cannot commit")
        .cause()
        .hasMessageStartingWith("java.lang.IllegalStateException")
        .hasMessageNotContaining("secret");
  }
}

package org.raftactors.internal.actor.machine.applying;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.PlainCodecs.TEXT;

import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.raftactors.Codecs;

class ChangedKeysTest {

  private final ChangedKeys<String> keys =
      new ChangedKeys<>(
          new Codecs<>(TEXT, TEXT, TEXT).withKeys(command -> command.substring(1)), true);

  private boolean isReported(String command, String... used) {
    Predicate<String> owned = keys.watching(key -> true);
    keys.begin(command);
    assertThat(Stream.of(used).allMatch(owned)).isTrue();
    return keys.end();
  }

  @Test
  void prefix_isReportedOnce() {
    assertThat(isReported("+a", "a")).isFalse();
    assertThat(isReported("+a", "account/a")).isTrue();
    assertThat(isReported("+b", "account/b")).isFalse();
  }

  @Test
  void command_isNotReported_withASecondKeyOrWithoutAKey() {
    assertThat(isReported("+a", "b", "a")).isFalse();
    assertThat(isReported("+a")).isFalse();
    assertThat(isReported("", "a")).isFalse();
  }
}

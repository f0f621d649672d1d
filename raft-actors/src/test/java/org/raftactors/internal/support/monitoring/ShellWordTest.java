package org.raftactors.internal.support.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.fixtures.Bash;

class ShellWordTest {

  private static final List<String> KEYS = Bash.keys(85, 2000);

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"C", "C.UTF-8"})
  void pastedWord_namesItsKey(String locale) throws Exception {
    var lines = KEYS.stream().map(key -> ShellWord.of(key) + " " + LogText.key(key)).toList();

    List<List<String>> pasted = Bash.arguments(folder, locale, lines);

    assertThat(pasted).hasSameSizeAs(KEYS);
    for (int i = 0; i < KEYS.size(); i++) {
      String key = KEYS.get(i);
      assertThat(pasted.get(i)).as(lines.get(i)).map(ShellWord::read).containsExactly(key, key);
      if (!key.contains("\0") && !key.startsWith("escaped:")) {
        assertThat(pasted.get(i)).as("for any other program").containsExactly(key, key);
      }
    }
  }

  @Test
  void word_hasNothingThatProseWouldChange() {
    assertThat(KEYS).map(ShellWord::of).allMatch(word -> word.matches("[!-~&&[^`]]+"));
  }

  @Test
  void ordinaryKeys_stayReadable() {
    assertThat(List.of("alice", "a@b.org", "Cart|7", "a b", "a\0", "\ud83d"))
        .map(ShellWord::of)
        .containsExactly(
            "alice", "a@b.org", "'Cart|7'", "$'a\\x20b'", "'escaped:a%u0000'", "'escaped:%ud83d'");
    assertThat(ShellWord.operand("-a")).isEqualTo("-- '-a'");
  }

  @Test
  void longKey_isDescribed() {
    assertThat(ShellWord.upTo(3, "abc")).isEqualTo("'abc'");
    assertThat(ShellWord.upTo(3, "ab\ud83d\ude00")).isEqualTo("that begins with 'ab'");
  }
}

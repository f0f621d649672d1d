package org.raftactors.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StorableKeysTest {

  @Test
  void ordinaryKey_isUnchanged() {
    for (String key : List.of("", "auth0|17", "\u00fc\ud83d\ude00", "k".repeat(1024))) {
      assertThat(KeyedRow.storableKey(key)).isEqualTo(key);
    }
  }

  /** Read models have stored these texts. */
  @Test
  void escapes_neverChange() {
    assertThat(KeyedRow.storableKey("a\0\1\ud800")).isEqualTo("a\1\2\1\1\1\3d800");
    assertThat(KeyedRow.storableKey("k".repeat(1025)))
        .isEqualTo(
            "k".repeat(958)
                + "\1\4"
                + "b65379b8b660d9cc49ab4bd427252260249101d5bcfdde7468c09b3968736ec8");
  }

  @Test
  void differentKeys_giveDifferentTextsThatADatabaseTakes() {
    List<String> pieces =
        List.of("", "\0", "\1", "\2", "\3", "\4", "?", "d800", "\ud800", "\udc00", "\u20ac");
    Set<String> keys = new HashSet<>();
    for (int length : List.of(0, 955, 1020, 3000)) {
      for (String first : pieces) {
        for (String second : pieces) {
          for (String third : pieces) {
            keys.add("k".repeat(length) + first + second + third);
          }
        }
      }
    }
    new ArrayList<>(keys).forEach(key -> keys.add(KeyedRow.storableKey(key)));

    Set<String> texts = new HashSet<>();
    for (String key : keys) {
      String text = KeyedRow.storableKey(key);
      byte[] stored = text.getBytes(UTF_8);
      assertThat(stored.length <= 1024 && text.indexOf(0) < 0).isTrue();
      assertThat(new String(stored, UTF_8)).isEqualTo(text);
      texts.add(text);
    }
    assertThat(texts).hasSameSizeAs(keys);
  }
}

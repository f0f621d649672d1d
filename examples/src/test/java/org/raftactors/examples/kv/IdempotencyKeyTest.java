package org.raftactors.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

class IdempotencyKeyTest {

  private static IdempotencyKey parse(String... values) {
    return IdempotencyKey.parse(List.of(values));
  }

  @Test
  void key_isTheSame_whenQuotedOrBare() {
    IdempotencyKey key = parse("a \"$1\" \\");
    assertThat(key.quoted()).isEqualTo("\"a \\\"$1\\\" \\\\\"");
    assertThat(parse(key.quoted())).isEqualTo(key);
  }

  @Test
  void badHeader_isRefusedByName() {
    for (String bad :
        List.of(
            "",
            "\"\"",
            "\"a",
            "\"a\"b",
            "\"\\n\"",
            "grün",
            "a".repeat(256),
            '"' + "a".repeat(60_000) + '"')) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> parse(bad))
          .withMessageStartingWith("Idempotency-Key");
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> parse("a", "b"))
        .withMessageContaining("2 times");
  }

  @Test
  void end_becomesPartOfTheId() {
    var id = parse("a").idOf(new KvCommand.Delete("k"));

    assertThat(IdempotencyKey.until(Optional.of(id), "2030-01-31T13:00:00+01:00"))
        .isEqualTo(id.until(Instant.parse("2030-01-31T12:00:00Z")))
        .isNotEqualTo(id);
  }

  @Test
  void id_isTheSameOnlyForTheSameRequest() {
    List<KvCommand> commands =
        List.of(
            new KvCommand.Put("k", ByteString.fromString("1")),
            new KvCommand.Put("k", ByteString.fromString("")),
            new KvCommand.Delete("k"),
            new KvCommand.Add("k", 1),
            new KvCommand.Add("k", 2),
            new KvCommand.CompareAndSet("k", null, "1"),
            new KvCommand.CompareAndSet("k", "absent", "1"),
            new KvCommand.CompareAndSet("k", "a b", "c"),
            new KvCommand.CompareAndSet("k", "a", "b c"));
    assertThat(commands.stream().map(parse("a")::idOf))
        .doesNotHaveDuplicates()
        .containsExactlyElementsOf(commands.stream().map(parse("a")::idOf).toList());
  }
}

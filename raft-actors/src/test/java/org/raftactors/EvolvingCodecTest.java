package org.raftactors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.HexFormat;
import java.util.Optional;
import org.apache.pekko.serialization.jackson.JacksonMigration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Limits and details of commands that change. The example {@code ChangingCommandsTest} shows the
 * way of a command over several releases.
 */
class EvolvingCodecTest {

  record Take(String desk) {}

  record Renamed(String counter) {}

  record TakeSome(String desk, Optional<Integer> count) {}

  record Dates(OffsetDateTime offset, ZonedDateTime zone, Instant instant, LocalDate day) {}

  record Amount(BigDecimal value) {}

  /** A new version that leaves the fields as they are. */
  private static final class SameFields extends JacksonMigration {
    @Override
    public int currentVersion() {
      return 2;
    }

    @Override
    public JsonNode transform(int from, JsonNode json) {
      return json;
    }
  }

  private static <T> T read(Codec<T> codec, byte[] bytes) {
    return codec.decode(bytes, 0, bytes.length);
  }

  @Test
  void formOfALaterRelease_isRefused() {
    Codec<Take> old = CborCodec.evolving(Take.class);
    byte[] filled = CborCodec.evolving(TakeSome.class).encode(new TakeSome("a", Optional.of(2)));
    assertThatThrownBy(() -> read(old, filled))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("count");
    byte[] later = CborCodec.evolving(Take.class, new SameFields()).encode(new Take("a"));
    assertThatThrownBy(() -> read(old, later))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(Take.class.getName(), "version 2", "up to 1");
  }

  @Test
  void unknownField_isSkipped_whenTheCodecIgnoresIt() {
    byte[] newer = CborCodec.evolving(TakeSome.class).encode(new TakeSome("a", Optional.of(2)));
    CborCodec<Take> old = CborCodec.evolving(Take.class).strict();

    assertThat(read(old.ignoringUnknownFields(), newer)).isEqualTo(new Take("a"));
    assertThatThrownBy(() -> read(old, newer)).hasMessageContaining("count");
  }

  @Test
  void migrations_readTheEarlierAndTheNextVersion() {
    Codec<Take> old = CborCodec.evolving(Take.class, renaming(1, "counter", "desk"));
    Codec<Renamed> next = CborCodec.evolving(Renamed.class, renaming(2, "desk", "counter"));

    assertThat(read(next, old.encode(new Take("a")))).isEqualTo(new Renamed("a"));
    assertThat(read(old, next.encode(new Renamed("a")))).isEqualTo(new Take("a"));
  }

  private static JacksonMigration renaming(int version, String from, String to) {
    return new JacksonMigration() {
      @Override
      public int currentVersion() {
        return version;
      }

      @Override
      public int supportedForwardVersion() {
        return 2;
      }

      @Override
      public JsonNode transform(int fromVersion, JsonNode json) {
        ObjectNode fields = (ObjectNode) json;
        return fields.set(to, fields.remove(from));
      }
    };
  }

  @ParameterizedTest
  @ValueSource(strings = {"100.00", "1.50", "0.00", "1E+5"})
  void amounts_keepTheirScale_throughAMigration(String text) {
    Amount amount = new Amount(new BigDecimal(text));
    Codec<Amount> migrated = CborCodec.evolving(Amount.class, new SameFields());
    assertThat(read(migrated, CborCodec.of(Amount.class).encode(amount))).isEqualTo(amount);
    assertThat(read(migrated, CborCodec.evolving(Amount.class).encode(amount))).isEqualTo(amount);
  }

  @Test
  void dates_keepTheirOffsetAndZone() {
    Dates dates =
        new Dates(
            OffsetDateTime.parse("2026-12-18T10:00:00+02:00"),
            ZonedDateTime.parse("2026-12-18T10:00:00+01:00[Europe/Berlin]"),
            Instant.parse("2026-12-18T10:00:00.123456789Z"),
            LocalDate.parse("2026-12-18"));
    Codec<Dates> evolving = CborCodec.evolving(Dates.class);
    Codec<Dates> plain = CborCodec.of(Dates.class);
    assertThat(read(evolving, evolving.encode(dates))).isEqualTo(dates);
    byte[] released = HexFormat.of().parseHex(RELEASED_DATES);
    assertThat(plain.encode(dates)).isEqualTo(released);
    assertThat(read(evolving, released)).isEqualTo(read(plain, released));
    assertThat(read(plain, released).offset()).isEqualTo("2026-12-18T08:00:00Z");
  }

  /** The bytes that the first release wrote of them. */
  private static final String RELEASED_DATES =
      "bf666f6666736574c482281b18f24a36af100000647a6f6e65c482281b18f24d7cdfc8a00067696e7374616e74c482281b18f250c317dd0d15636461799f1907ea0c12ffff";
}

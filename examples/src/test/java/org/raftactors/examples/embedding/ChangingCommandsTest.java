package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import org.apache.pekko.serialization.jackson.JacksonMigration;
import org.junit.jupiter.api.Test;
import org.raftactors.CborCodec;
import org.raftactors.Codec;

/** A command over four releases of a service, as {@code src-docs/changing-commands.md} tells it. */
@SuppressWarnings("SameNameButDifferent") // one command in several releases
class ChangingCommandsTest {

  /** The first release. */
  static final class First {
    private First() {}

    // #first
    public record Take(String desk) {}

    static final Codec<Take> TAKES = CborCodec.evolving(Take.class);
    // #first
  }

  /** Some take several numbers at once. */
  static final class Added {
    private Added() {}

    // #added
    public record Take(String desk, Optional<Integer> count) {}

    static final Codec<Take> TAKES = CborCodec.evolving(Take.class);
    // #added
  }

  /** The same, able to read what the next release will write. */
  static final class Prepared {
    private Prepared() {}

    static final Codec<Added.Take> TAKES = CborCodec.evolving(Added.Take.class, new FromCounter());

    // #prepared
    /** Writes version 1, with a desk, and reads version 2, which calls it a counter. */
    static final class FromCounter extends JacksonMigration {
      @Override
      public int currentVersion() {
        return 1;
      }

      @Override
      public int supportedForwardVersion() {
        return 2;
      }

      @Override
      public JsonNode transform(int fromVersion, JsonNode json) {
        ObjectNode take = (ObjectNode) json;
        take.set("desk", take.remove("counter"));
        return take;
      }
    }
    // #prepared
  }

  /** Desks are called counters. */
  static final class Renamed {
    private Renamed() {}

    // #renamed
    public record Take(String counter, Optional<Integer> count) {}

    static final Codec<Take> TAKES = CborCodec.evolving(Take.class, new ToCounter());

    /** Writes version 2, and reads what stands in the log from version 1. */
    static final class ToCounter extends JacksonMigration {
      @Override
      public int currentVersion() {
        return 2;
      }

      @Override
      public JsonNode transform(int fromVersion, JsonNode json) {
        ObjectNode take = (ObjectNode) json;
        take.set("counter", take.remove("desk"));
        return take;
      }
    }
    // #renamed
  }

  private static <T> T read(Codec<T> by, byte[] bytes) {
    return by.decode(bytes, 0, bytes.length);
  }

  @Test
  void release_readsEarlierFormatsAndTheNextOne() {
    byte[] first = First.TAKES.encode(new First.Take("a"));
    byte[] one = Added.TAKES.encode(new Added.Take("a", Optional.empty()));
    byte[] two = Prepared.TAKES.encode(new Added.Take("a", Optional.of(2)));
    byte[] renamed = Renamed.TAKES.encode(new Renamed.Take("a", Optional.of(2)));

    assertThat(read(Added.TAKES, first)).isEqualTo(new Added.Take("a", Optional.empty()));
    assertThat(read(First.TAKES, one)).isEqualTo(new First.Take("a"));
    assertThat(read(Renamed.TAKES, first)).isEqualTo(new Renamed.Take("a", Optional.empty()));
    assertThat(read(Renamed.TAKES, two)).isEqualTo(new Renamed.Take("a", Optional.of(2)));
    assertThat(read(Prepared.TAKES, renamed)).isEqualTo(new Added.Take("a", Optional.of(2)));
  }

  record WithStoredName(@JsonProperty("desk") String counter, Optional<Integer> count) {}

  @Test
  void fieldThatKeepsItsStoredName_keepsItsBytes() {
    assertThat(
            CborCodec.evolving(WithStoredName.class)
                .encode(new WithStoredName("a", Optional.of(2))))
        .isEqualTo(Added.TAKES.encode(new Added.Take("a", Optional.of(2))));
  }

  @Test
  void oldCode_readsAResultWithANewField_ifItIgnoresUnknownFields() {
    byte[] newer = Added.TAKES.encode(new Added.Take("a", Optional.of(2)));
    CborCodec<First.Take> old = CborCodec.evolving(First.Take.class).strict();

    assertThat(old.ignoringUnknownFields().decode(newer, 0, newer.length))
        .isEqualTo(new First.Take("a"));
    assertThatThrownBy(() -> old.decode(newer, 0, newer.length)).hasMessageContaining("count");
  }
}

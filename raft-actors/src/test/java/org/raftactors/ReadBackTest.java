package org.raftactors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import java.math.BigInteger;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Commands that their codec does not read back must not get into a log. */
class ReadBackTest {

  record Items(List<String> items) {
    public boolean isEmpty() {
      return items.isEmpty();
    }

    public List<String> getFirst() {
      return items.subList(0, 1);
    }
  }

  record Entries(Map<String, BigInteger> entries) {}

  record Key(String name, int number) {}

  record ByKey(Map<Key, String> entries) {}

  @SuppressWarnings("ArrayRecordComponent") // users write such commands
  record Bytes(String key, byte[] value) {}

  record Meeting(OffsetDateTime at) {}

  record Hidden(String shown, @JsonIgnore @Nullable String hidden) {}

  record Loose(Map<String, Object> fields) {}

  record Noted(Optional<String> note) {}

  /** Its equals() takes no null, as those that are written by hand. */
  static final class Note {
    @JsonProperty @Nullable String text;

    @Override
    @SuppressWarnings("NullAway") // the mistake
    public boolean equals(@Nullable Object other) {
      return other instanceof Note note && text.equals(note.text);
    }

    @Override
    public int hashCode() {
      return 1;
    }
  }

  /** Its accessor gives something else than its constructor was given. */
  record Trimmed(String text) {
    @Override
    public String text() {
      return text.strip();
    }
  }

  /** As an IDE makes it: final fields, and methods without "get". */
  static final class Order {
    private final String desk;
    private final int count;

    Order(String desk, int count) {
      this.desk = desk;
      this.count = count;
    }

    public String getDesk() {
      return desk;
    }

    public int count() {
      return count;
    }
  }

  @JsonTypeInfo(
      use = JsonTypeInfo.Id.NAME,
      include = JsonTypeInfo.As.EXISTING_PROPERTY,
      property = "kind")
  interface Shape {
    String getKind();
  }

  @JsonTypeName("circle")
  record Circle(int radius) implements Shape {
    @Override
    public String getKind() {
      return "circle";
    }
  }

  /** Writes the text and loses its last letter, or reads nothing. */
  private record Odd(boolean reads) implements Codec<String> {
    @Override
    public byte[] encode(String value) {
      return PlainCodecs.TEXT.encode(value.substring(0, value.length() - 1));
    }

    @Override
    public String decode(byte[] bytes, int offset, int length) {
      if (!reads) {
        throw new IllegalStateException("no reader");
      }
      return PlainCodecs.TEXT.decode(bytes, offset, length);
    }
  }

  private static <T> T throughBytes(Class<T> type, T value) {
    CborCodec<T> codec = CborCodec.of(type);
    byte[] bytes = ReadBack.encode(codec, value);
    return codec.decode(bytes, 0, bytes.length);
  }

  @Test
  void codec_writesTheKindOfAClassButNoDerivedValues() {
    Items items = new Items(List.of("x"));
    assertThat(throughBytes(Items.class, items)).isEqualTo(items);
    CborCodec<Circle> circles = CborCodec.of(Circle.class);
    byte[] bytes = circles.encode(new Circle(3));
    assertThat(circles.decode(bytes, 0, bytes.length)).isEqualTo(new Circle(3));
  }

  @Test
  void longNamesAndNumbers_comeBack() {
    Entries entries = new Entries(Map.of("k".repeat(60_000), BigInteger.ONE.shiftLeft(20_000)));
    assertThat(throughBytes(Entries.class, entries)).isEqualTo(entries);
  }

  @Test
  void codec_refusesAFieldWithoutAnAccessor() {
    assertThatThrownBy(() -> throughBytes(Order.class, new Order("d", 7)))
        .hasMessageContaining("\"count\"");
    assertThatThrownBy(() -> CborCodec.evolving(Order.class).encode(new Order("d", 7)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(Order.class.getName(), "\"count\"", "getCount()");
  }

  @Test
  @SuppressWarnings("NullAway") // as a careless caller would
  void unreadableCommand_isRefusedWithTheReason() {
    assertThatThrownBy(() -> throughBytes(ByKey.class, new ByKey(Map.of(new Key("a", 1), "v"))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(ByKey.class.getName(), "cannot read back", Key.class.getName());
    assertThatThrownBy(() -> ReadBack.encode(new Odd(false), "text"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("java.lang.String", "no reader");
    assertThatThrownBy(() -> ReadBack.encode(PlainCodecs.TEXT, null))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("null");
  }

  @Test
  void command_isRefused_whenItsCodecChangesIt() {
    assertThatThrownBy(() -> throughBytes(Trimmed.class, new Trimmed("a ")))
        .hasMessageContaining("\"text\"");
    assertThatThrownBy(() -> throughBytes(Hidden.class, new Hidden("a", "b")))
        .hasMessageContaining("\"hidden\"");
    assertThatThrownBy(() -> throughBytes(Loose.class, new Loose(Map.of("count", 5L))))
        .hasMessageContaining("\"fields\"");
    for (String text : List.of("first", "second")) {
      assertThatThrownBy(() -> ReadBack.encode(new Odd(true), text))
          .hasMessageContainingAll("another command", "equals()")
          .hasMessageNotContaining(text);
    }
  }

  @Test
  @SuppressWarnings({"NullAway", "NullOptional"}) // as a careless caller would
  void command_isAccepted_withoutAnEqualsMethod() {
    assertThat(throughBytes(Bytes.class, new Bytes("k", new byte[] {1, 2})).value())
        .containsExactly(1, 2);
    assertThat(ReadBack.encode(PlainCodecs.BYTES, new byte[] {3})).containsExactly(3);
    assertThat(throughBytes(Noted.class, new Noted(null)).note()).isEmpty();
    assertThat(throughBytes(Note.class, new Note()).text).isNull();
  }

  @Test
  void dateWithAnOffset_isRefused_byTheCodecThatReadsInUtc() {
    OffsetDateTime berlin = OffsetDateTime.parse("2026-12-18T10:00:00+02:00");
    assertThatThrownBy(() -> throughBytes(Meeting.class, new Meeting(berlin)))
        .hasMessageContainingAll("\"at\"", "time zone");
  }
}

package org.raftactors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Old commands that are read by a class with more fields. */
class MissingFieldsTest {
  record Before(String account) {}

  record WithNumber(String account, int times) {}

  record WithText(String account, String note) {}

  record WithOptions(String account, Optional<String> note, OptionalInt times) {}

  record Many<T>(List<T> items) {}

  record Nested(List<WithNumber> items) {}

  private static final byte[] OLD = CborCodec.evolving(Before.class).encode(new Before("a"));

  private static <T> T read(Codec<T> codec, byte[] bytes) {
    return codec.decode(bytes, 0, bytes.length);
  }

  @Test
  void missingNumber_isReadAsZero_withOneWarning() {
    Logger logger = (Logger) LoggerFactory.getLogger(CborCodec.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    try {
      Codec<WithNumber> codec = CborCodec.evolving(WithNumber.class);
      assertThat(List.of(read(codec, OLD), read(codec, OLD))).containsOnly(new WithNumber("a", 0));
    } finally {
      logger.detachAppender(lines);
    }
    assertThat(lines.list)
        .map(ILoggingEvent::getFormattedMessage)
        .filteredOn(line -> line.contains(WithNumber.class.getName()))
        .singleElement()
        .asString()
        .contains("\"times\"", "Optional");
  }

  @Test
  void renamedField_isNotSaidToBeReadAsZero() {
    record Renamed(String account, int count) {}
    byte[] old = CborCodec.evolving(WithNumber.class).encode(new WithNumber("a", 1));
    Logger logger = (Logger) LoggerFactory.getLogger(CborCodec.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    try {
      assertThatThrownBy(() -> read(CborCodec.evolving(Renamed.class), old))
          .isInstanceOf(IllegalArgumentException.class);
    } finally {
      logger.detachAppender(lines);
    }
    assertThat(lines.list)
        .map(ILoggingEvent::getFormattedMessage)
        .singleElement()
        .asString()
        .contains("\"count\"", "cannot be read", "migration")
        .doesNotContain("read as 0");
  }

  @Test
  void strictCodec_refusesAMissingField_atAnyDepth() {
    byte[] nested = CborCodec.evolving(Many.class).encode(new Many<>(List.of(new Before("a"))));

    assertThatThrownBy(() -> read(CborCodec.evolving(WithNumber.class).strict(), OLD))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("\"times\"");
    assertThatThrownBy(() -> read(CborCodec.evolving(WithText.class).strict(), OLD))
        .hasMessageContaining("\"note\"");
    assertThatThrownBy(() -> read(CborCodec.evolving(Nested.class).strict(), nested))
        .hasMessageContaining("\"times\"");
  }

  @Test
  void strictCodec_readsWholeValuesAndMissingOptions() {
    Codec<WithNumber> codec = CborCodec.evolving(WithNumber.class).strict();

    assertThat(read(codec, codec.encode(new WithNumber("a", 0)))).isEqualTo(new WithNumber("a", 0));
    assertThat(read(CborCodec.evolving(WithOptions.class).strict(), OLD))
        .isEqualTo(new WithOptions("a", Optional.empty(), OptionalInt.empty()));
  }
}

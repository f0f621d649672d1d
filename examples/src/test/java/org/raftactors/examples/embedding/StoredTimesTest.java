package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.CborCodec;
import org.raftactors.Codec;

/** A time that is stored as seconds has the same bytes and meaning with each supported Jackson. */
class StoredTimesTest {

  private static final String LOWEST_JACKSON = "2.17.3";

  record Slack(Duration time) {}

  record Moment(Instant time) {}

  record WithOffset(OffsetDateTime time) {}

  record WithZone(ZonedDateTime time) {}

  record Seconds(BigDecimal time) {}

  /** Runs the check with another Jackson. */
  public static void main(String[] args) {
    new StoredTimesTest().times_areStoredAsTheirSeconds_whetherOrNotTheyAreNegative();
    System.out.println("Checked Jackson " + new ObjectMapper().version());
  }

  @Test
  void times_areStoredAsTheirSeconds_whetherOrNotTheyAreNegative() {
    for (long nanos :
        List.of(
            1_500_000_000L, -1L, -500_000_000L, -1_000_000_000L, -1_500_000_000L, Long.MIN_VALUE)) {
      Duration duration = Duration.ofNanos(nanos);
      Instant instant = Instant.EPOCH.plus(duration);
      byte[] bytes = CborCodec.of(Seconds.class).encode(new Seconds(BigDecimal.valueOf(nanos, 9)));

      check(Codec.of(Slack.class), new Slack(duration), bytes);
      check(CborCodec.of(Slack.class), new Slack(duration), bytes);
      check(CborCodec.of(Moment.class), new Moment(instant), bytes);
      check(
          CborCodec.of(WithOffset.class), new WithOffset(instant.atOffset(ZoneOffset.UTC)), bytes);
      check(CborCodec.of(WithZone.class), new WithZone(instant.atZone(ZoneOffset.UTC)), bytes);
    }
  }

  private static <T> void check(Codec<T> codec, T value, byte[] bytes) {
    assertThat(codec.decode(bytes, 0, bytes.length)).isEqualTo(value);
    assertThat(codec.encode(value)).as("the bytes of %s", value).isEqualTo(bytes);
  }

  @Test
  @Tag("release")
  @Tag("processes")
  void times_areStoredAlike_withTheLowestJackson(@TempDir Path folder)
      throws IOException, InterruptedException {
    OtherJars jvm = new OtherJars(folder);
    List<String> artifacts =
        Stream.of(
                "core:jackson-annotations",
                "core:jackson-core",
                "core:jackson-databind",
                "dataformat:jackson-dataformat-cbor",
                "datatype:jackson-datatype-jdk8",
                "datatype:jackson-datatype-jsr310",
                "module:jackson-module-parameter-names")
            .map(name -> "com.fasterxml.jackson." + name + ":" + LOWEST_JACKSON)
            .toList();

    assertThat(jvm.run(List.of(), jvm.fetch(artifacts), StoredTimesTest.class))
        .contains("Checked Jackson " + LOWEST_JACKSON);
  }
}

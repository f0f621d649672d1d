package org.raftactors.examples.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.examples.benchmark.FeatureRow.Side;
import org.raftactors.examples.benchmark.FeatureRow.Unit;

class FeatureTableTest {

  @TempDir private Path directory;

  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private final List<String> turns = new ArrayList<>();

  /** It fails when it has no further rate. */
  private Side side(String name, Integer... rates) {
    Iterator<Integer> next = List.of(rates).iterator();
    return Side.of(
        name,
        Rig.NODES,
        _ -> {
          turns.add(name);
          return Results.figures().put("ops_s", next.next());
        });
  }

  private static FeatureRow row(Side ours, Side peer) {
    return new FeatureRow("g", ours.name(), "Title", Unit.RATE, ours, peer, "");
  }

  private boolean run(FeatureRow... rows) throws Exception {
    Options options = Options.parse("--scenario", "features", "--smoke", "--rounds", "3");
    var systems =
        new FeatureSystems(options, directory) {
          @Override
          void start(Rig rig) {}
        };
    return new FeatureTable(options, systems, List.of(rows), new PrintStream(printed, true, UTF_8))
        .run();
  }

  @Test
  void rows_shareTheirPeerAndDivideFiguresOfOneRound() throws Exception {
    Side peer = side("p", 1, 40, 30);

    assertThat(run(row(side("a", 10, 40, 90), peer), row(side("b", 2, 80, 60), peer))).isTrue();

    assertThat(String.join("", turns)).isEqualTo("apb" + "bpa" + "apb");
    assertThat(printed.toString(UTF_8))
        .contains("| a | Title | 40.0/s (10.0 to 90.0) |  | p | 30.0/s | 3.00 (1.00 to 10.0) |")
        .contains("| 2.00 (2.00 to 2.00) |");
  }

  @Test
  void table_goesOnAndFails_whenASideFails() throws Exception {
    Side peer = side("p", 1, 1, 1);

    assertThat(
            run(
                row(side("a"), peer),
                row(side("b", 2, 2, 2), peer),
                row(side("c", 5, 5, 5, 5), side("q"))))
        .isFalse();

    assertThat(printed.toString(UTF_8).lines().skip(2))
        .satisfiesExactly(
            line -> assertThat(line).contains("| a |", "**failed**", "NoSuchElementException"),
            line -> assertThat(line).contains("| b |", "| 2.00 (2.00 to 2.00) |"),
            line -> assertThat(line).contains("| c | Title | 5.00/s", "q has failed"));
  }

  @Test
  @Tag("long")
  void profile_isWrittenForEachJvm() throws Exception {
    Profiles.record(
        Map.of("own", ProcessHandle.current().pid()), directory.resolve("a b"), FeatureRows::help);

    try (var recording = new RecordingFile(directory.resolve("a b/own.jfr"))) {
      assertThat(recording.hasMoreEvents()).isTrue();
    }
  }

  @Test
  void rows_areChosenByNameBeginningOrGroup() {
    assertThat(FeatureOptions.choose("slow,scan-10,deposit-1"))
        .extracting(FeatureRow::name)
        .containsExactly("deposit-1", "scan-10-1", "scan-10-16", "slow-reads");
    assertThat(FeatureRows.all()).extracting(FeatureRow::name).doesNotHaveDuplicates();
  }

  @Test
  void service_returnsAfterTheLastFailure_onceTwoSecondsAreTimely() {
    List<SlowReads.Sent> sent = new ArrayList<>();
    for (long second = 0; second <= 5; second++) {
      assertThat(SlowReads.returnOfService(sent)).isEmpty();
      long at = TimeUnit.SECONDS.toNanos(second);
      OptionalLong answer = second == 2 ? OptionalLong.empty() : OptionalLong.of(at + 7);
      sent.add(new SlowReads.Sent(at, false, CompletableFuture.completedFuture(answer)));
    }

    assertThat(SlowReads.returnOfService(sent)).hasValue(TimeUnit.SECONDS.toNanos(3) + 7);
  }
}

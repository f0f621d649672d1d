package org.raftactors.examples.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.PlainCodecs;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskSimulation;
import org.raftactors.state.DiskState;
import org.raftactors.state.RowRange;
import org.raftactors.testkit.Feature;
import org.raftactors.testkit.Operation;
import org.raftactors.testkit.SimulationFailure;
import org.raftactors.testkit.SimulationReport;

/** A user's test of a state machine on disk. */
@Tag("long")
class VisitsSimulationTest {

  /** Stores a row for each visit of a page. Commands and queries are the names of pages. */
  private static class Visits implements DiskMachine<String, String, String> {

    static final Codecs<String, String, String> CODECS =
        new Codecs<>(PlainCodecs.TEXT, PlainCodecs.TEXT, PlainCodecs.TEXT)
            .withKeys(page -> page, page -> page);

    @Override
    public String apply(ApplyContext context, String page, DiskState state) {
      state
          .of(page)
          .put("visit " + query(page, state), PlainCodecs.TEXT, context.timestamp().toString());
      return query(page, state);
    }

    @Override
    public String query(String page, DiskState state) {
      return String.valueOf(state.of(page).scan(RowRange.all(), 1_000).size());
    }
  }

  @Test
  void visits_areCounted_despiteAnyFault() {
    SimulationReport report =
        DiskSimulation.recording(
                Visits.CODECS,
                new Visits(),
                (random, number) -> {
                  String page = "page " + random.nextInt(3);
                  return random.nextBoolean() ? Operation.command(page) : Operation.query(page);
                })
            .using(Feature.values())
            .deterministicApply()
            .snapshotRoundTrip()
            .splitsAndMerges()
            .seeds(1, 5)
            .run();

    assertThat(report.committed()).isPositive();
  }

  @Test
  void commandThatTouchesASecondKey_isNamed_whenNoAnswerShowsIt() {
    Visits withTotals =
        new Visits() {
          @Override
          public String apply(ApplyContext context, String page, DiskState state) {
            state.of("totals").put(page, PlainCodecs.TEXT, "visited");
            return super.apply(context, page, state);
          }
        };

    assertThatThrownBy(() -> splitAndMerge(withTotals, Operation::command))
        .isInstanceOf(SimulationFailure.class)
        .hasMessageContaining("touches the second key \"totals\"");
  }

  @Test
  void queryThatTouchesASecondKey_isNamed() {
    Visits withPrefix =
        new Visits() {
          @Override
          public String apply(ApplyContext context, String page, DiskState state) {
            return "ignored";
          }

          @Override
          public String query(String page, DiskState state) {
            return super.query("pages/" + page, state);
          }
        };

    assertThatThrownBy(() -> splitAndMerge(withPrefix, Operation::query))
        .isInstanceOf(SimulationFailure.class)
        .hasMessageContaining("touches the second key \"pages/page ");
  }

  private static void splitAndMerge(
      Visits visits, Function<String, Operation<String, String>> request) {
    DiskSimulation.recording(
            Visits.CODECS,
            visits,
            (random, number) -> {
              String page = "page " + random.nextInt(3);
              return random.nextBoolean() ? Operation.command(page) : request.apply(page);
            })
        .operations(12)
        .faults()
        .withoutSnapshots()
        .splitsAndMerges()
        .seed(1)
        .run();
  }
}

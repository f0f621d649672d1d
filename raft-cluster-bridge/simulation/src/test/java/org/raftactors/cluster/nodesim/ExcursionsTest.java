package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.nodesim.tour.Excursion;

/** Makes the excursions without the runs that they follow in a search. */
class ExcursionsTest {

  private static final String ONLY = System.getProperty("excursions.only", ".*");
  private static final int VARIANTS = Integer.getInteger("excursions.variants", 1);

  @Test
  void fewConsecutiveSeeds_makeEachExcursion() {
    assertThat(LongStream.range(1_000, 1_060).boxed().flatMap(it -> Excursion.after(it).stream()))
        .contains(Excursion.values());
  }

  @Test
  @Tag("long")
  void excursions_breakNoPromise() throws IOException {
    List<String> failures = new ArrayList<>();
    for (int variant = 0; variant < VARIANTS; variant++) {
      for (Excursion excursion : Excursion.values()) {
        Run.Outcome outcome = excursion.name().matches(ONLY) ? Run.of(excursion, variant) : null;
        if (outcome != null && outcome.violation() != null) {
          String name = excursion + "-" + variant + ".txt";
          var trace = Files.write(NodeSimulationTest.output(name), outcome.trace().lines());
          failures.add(outcome.violation().getMessage() + ", see " + trace);
        }
      }
    }
    assertThat(failures).isEmpty();
  }
}

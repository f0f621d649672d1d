package org.raftactors.examples.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A short run of the journal's workload. Runs at real sizes are for the command line. */
@Tag("release")
@Tag("processes")
class JournalChaosIT {

  @Test
  void journal_keepsEveryEvent_throughAKillANarrowLinkAndASplit() throws Exception {
    String arguments =
        "--workload journal --seconds 40 --entities 300 --rate 15 --faults kill,narrow,reshape"
            + " --seed 7 --patience 300";
    Chaos.Result result =
        Chaos.run(ChaosOptions.parse(Path.of("bin", "chaos-node"), arguments.split(" ")));
    assertThat(result.findings()).as(result.line().toString()).isEmpty();
    assertThat(result.status()).isZero();
  }
}

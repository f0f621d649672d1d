package org.raftactors.examples.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.fixtures.Installed;

/** A short run of the wallet, in which no verdict depends on the speed of the machine. */
@Tag("long")
class WalletChaosIT {

  @Test
  void wallet_keepsEveryCent_throughADeploymentAKillAndARestore() throws Exception {
    Installed.program("weed");
    String arguments =
        "--workload wallet --seconds 30 --entities 200 --rate 50 --seed 7 --patience 300";
    Chaos.Result result =
        Chaos.run(ChaosOptions.parse(Path.of("bin", "chaos-node"), arguments.split(" ")));
    assertThat(result.findings()).as(result.line().toString()).isEmpty();
    assertThat(result.line().get("builds").asInt()).isEqualTo(2);
    assertThat(result.line().get("searches").asInt()).isPositive();
    assertThat(result.line().get("transfersInPeaks").asInt()).isEqualTo(1_000);
    assertThat(result.line().get("kills").asInt()).isEqualTo(1);
  }
}

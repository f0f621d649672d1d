package org.raftactors.examples.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A short run of the billing example, with each of the steps that {@link BillingChaos} lists. */
@Tag("release")
@Tag("processes")
class BillingChaosIT {

  @Test
  void billing_chargesEachInvoiceOnce_throughFaultsADeploymentAndARestore() throws Exception {
    String arguments =
        "--workload billing --seconds 60 --entities 280 --rate 4 --seed 7 --patience 300";
    Chaos.Result result =
        Chaos.run(ChaosOptions.parse(Path.of("bin", "chaos-node"), arguments.split(" ")));
    System.err.println(result.line());
    assertThat(result.findings()).as(result.line().toString()).isEmpty();
    assertThat(result.line().get("renewals").asInt()).isPositive();
  }
}

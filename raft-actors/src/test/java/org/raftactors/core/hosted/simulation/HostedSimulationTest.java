package org.raftactors.core.hosted.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HostedSimulationTest {
  @Test
  void tableAndClient_keepTheirPromises_despiteAnyFault() {
    assertThat(HostedSimulation.run(Integer.getInteger("hosted.seeds", 500)))
        .contains("Numbered RESULT", "Numbered EARLY", "Numbered NEVER", "Numbered EXPIRED")
        .contains("Close DONE", "Once RESULT", "Once MISMATCH", "told LOST")
        .contains("Decide RESULT", "Decide ROLLED_BACK", "Decide EXPIRED", "Decide EARLY")
        .contains("Fire RESULT", "Fire EARLY", "Fire ABSENT", "CancelTimer DONE")
        .contains("split", "merge", "Question RESULT", "Question NEVER", "Question EXPIRED")
        .contains("ended REFUSED", "ended IN_DOUBT");
  }
}

package org.raftactors.internal.core.once.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ExactlyOnceSimulationTest {
  @Test
  void tableAndClient_keepTheirPromises_despiteAnyFault() {
    assertThat(ExactlyOnceSimulation.run(Integer.getInteger("once.seeds", 500)))
        .contains("Numbered RESULT", "Numbered EARLY", "Numbered NEVER", "Numbered EXPIRED")
        .contains("Close DONE", "Once RESULT", "Once MISMATCH", "told LOST")
        .contains("Decide RESULT", "Decide ROLLED_BACK", "Decide EXPIRED", "Decide EARLY")
        .contains("Fire RESULT", "Fire EARLY", "Fire ABSENT", "CancelTimer DONE")
        .contains("split", "merge", "Question RESULT", "Question NEVER", "Question EXPIRED")
        .contains("ended REFUSED", "ended IN_DOUBT");
  }
}

package org.raftactors.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Calls that block, over crashes and restarts, and one that never returns. */
@ExtendWith(QuietLogs.class)
@Tag("long")
class SlowStateMachinesTest {

  @Test
  void majority_serves_whileStateMachinesBlockOrHang() {
    List<String> slow = new ArrayList<>();
    for (int seed = 1; seed <= 50; seed++) {
      StateMachineSimulation.of(KeyValues.CODECS, KeyValues::new, KeyValues::load)
          .linearizable(new KeyValues.Model())
          .replicasAgree()
          .faults(Fault.PAUSES, Fault.CRASHES, Fault.STOPS, Fault.FAILING_DISKS)
          .operations(60)
          .seed(seed)
          .run()
          .trace()
          .stream()
          .filter(line -> line.matches(".* (apply|query|snapshot|restore|close) (takes .*|hangs)"))
          .forEach(slow::add);
    }
    for (String call : List.of("apply", "query", "snapshot", "restore", "close")) {
      assertThat(slow).anyMatch(line -> line.contains(call + " takes "));
    }
    assertThat(slow).anyMatch(line -> line.endsWith("apply hangs"));
  }
}

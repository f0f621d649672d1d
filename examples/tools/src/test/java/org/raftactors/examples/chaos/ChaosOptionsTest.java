package org.raftactors.examples.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.raftactors.examples.released.Released;

class ChaosOptionsTest {

  private static final Path SCRIPT = Path.of("kv-node");

  @Test
  void options_areTaken_whenAllAreGiven() {
    ChaosOptions options =
        ChaosOptions.parse(
            SCRIPT,
            ("--nodes 5 --seconds 90 --faults kill,cut,damage --seed 7 --patience 300"
                    + " --snapshots eager --load full --report r.html --keep")
                .split(" "));
    assertThat(options.nodes()).isEqualTo(5);
    assertThat(options.seconds()).isEqualTo(90);
    assertThat(options.faults())
        .containsExactlyInAnyOrder(Fault.Kind.KILL, Fault.Kind.CUT, Fault.Kind.DAMAGE);
    assertThat(options.snapshots()).isEqualTo(ChaosOptions.Snapshots.EAGER);
    assertThat(options.fullLoad()).isTrue();
    assertThat(options.seed()).isEqualTo(7);
    assertThat(options.patienceSeconds()).isEqualTo(300);
    assertThat(options.report().getFileName()).hasToString("r.html");
    assertThat(options.keep()).isTrue();
  }

  @Test
  void defaults_strikeThreeNodesWithFaultsThatHeal() {
    ChaosOptions options = ChaosOptions.parse(SCRIPT);
    assertThat(options.nodes()).isEqualTo(3);
    assertThat(options.faults())
        .containsExactlyInAnyOrder(
            Fault.Kind.KILL,
            Fault.Kind.TERMINATE,
            Fault.Kind.PAUSE,
            Fault.Kind.CUT,
            Fault.Kind.SLOW);
    assertThat(options.snapshots()).isEqualTo(ChaosOptions.Snapshots.USUAL);
    assertThat(options.fullLoad()).isFalse();
  }

  @Test
  void badOption_isNamed() {
    assertWrong("--nodes is '4'", "--nodes", "4");
    assertWrong("--seconds is '5'", "--seconds", "5");
    assertWrong("--patience is '5'", "--patience", "5");
    assertWrong("--snapshots is 'never'", "--snapshots", "never");
    assertWrong("--load is 'heavy'", "--load", "heavy");
    assertWrong("--faults has 'flood'", "--faults", "kill,flood");
    assertWrong("--nodes is '5'", "--nodes", "5", "--faults", "kill,members");
    assertWrong("damage and members", "--faults", "damage,members");
    assertWrong("'--spoon' is not an argument", "--spoon", "1");
    assertWrong("--rate belongs to --workload journal", "--rate", "5");
    assertWrong("--sleep belongs to --workload kv", "--workload", "journal", "--sleep");
    assertWrong("damage or full", "--workload", "journal", "--faults", "full");
    assertWrong(
        "--faults belongs to --workload kv or journal", "--workload=wallet", "--faults=cut");
    assertWrong("at most 14400", "--workload=wallet", "--seconds=14401");
    assertWrong("needs a value", "--seed");
  }

  @Test
  void walletOfTwoHours_getsABuildEveryTenMinutes() {
    AgingPlan plan =
        AgingPlan.of(ChaosOptions.parse(SCRIPT, "--workload=wallet", "--seconds=7200"));
    assertThat(plan.periodMillis()).isEqualTo(600_000);
    assertThat(plan.settings())
        .contains(
            "raft-actors.node.client.exactly-once.id-time-to-live=300s",
            "raft-actors.log-archive.keep=300s",
            "raft-actors.log-archive.base-every=300s");
  }

  private static void assertWrong(String message, String... arguments) {
    assertThatThrownBy(() -> ChaosOptions.parse(SCRIPT, arguments))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }

  @Test
  void releasedCommandLines_areAccepted() throws Exception {
    for (String[] arguments : Released.commandLines("chaos")) {
      assertThat(ChaosOptions.parse(SCRIPT, arguments)).isNotNull();
    }
  }
}

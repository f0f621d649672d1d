package org.raftactors.examples.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.examples.ProgramOptions;
import org.raftactors.examples.released.Released;

class OptionsTest {

  @Test
  void goodLine_isUnderstood() {
    Options options =
        Options.parse(
            "--cells",
            "256:1,16:1024",
            "--partitions",
            "16",
            "--keep",
            "-Dx=y",
            "--keys",
            "100",
            "--absence",
            "--mode",
            "client",
            "--reads",
            "90",
            "--read-level",
            "stale",
            "--rate",
            "5000",
            "--sync",
            "off");
    assertThat(options.cells()).containsExactly(new Cell(256, 1), new Cell(16, 1024));
    assertThat(options.partitions()).isEqualTo(16);
    assertThat(options.keys()).isEqualTo(100);
    assertThat(options.absence()).isTrue();
    assertThat(options.prewarming(1))
        .extracting(load -> load.cell().window() + " for " + load.measureSeconds() + " s")
        .containsExactly("4 for 22 s", "256 for 23 s");
    assertThat(options.keep()).isTrue();
    assertThat(options.jvm())
        .containsExactly("-Dx=y", "-Xmx1g", "-Draft-actors.persistence.rocksdb.store.sync=off");
    assertThat(options.scenario()).isEqualTo(Scenario.LOAD);
    Load load = options.load(new Cell(16, 3), 1, 2);
    assertThat(load).isEqualTo(new Load(new Cell(16, 3), Mode.CLIENT, 90, Reads.STALE, 5000, 1, 2));
    assertThat(Load.parse(List.of(load.command().split(" ", -1)))).isEqualTo(load);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--cells | 256 | --cells has '256', but a cell is written PAYLOAD:WINDOW",
        "--cells | 7:1 | a payload has at least 8 bytes",
        "--cells | 8:0 | a window at least 1",
        "--partitions | 0 | --partitions is '0', but must be a number from 1 to 100000",
        "--keys | -1 | --keys is '-1', but must be a number from 0 to 10000000",
        "--measure | x | --measure is 'x'",
        "--mode | tcp | --mode is 'tcp', but must be embedded, client, session, http,"
            + " follower, messages or remote",
        "--read-level | any | --read-level is 'any', but must be linearizable, lease, token or"
            + " stale",
        "--scenario | rest | --scenario is 'rest', but must be load, failover, restart, idle,"
            + " overload, requests, sleep, split, join, state, table, wallet, service or features",
        "--sync | maybe | --sync is 'maybe', but must be on or off",
        "--reads | 101 | --reads is '101', but must be a number from 0 to 100",
        "--colour | red | is not an argument of benchmark"
      })
  void badValue_isRefusedNamingArgumentValueAndRule(String name, String value, String message) {
    assertThatThrownBy(() -> Options.parse(name, value))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }

  @Test
  void scenarios_haveCellsOfTheirOwn() {
    assertThat(Options.parse().cells()).extracting(Cell::window).containsExactly(1, 64, 1024);
    Options restart = Options.parse("--scenario", "restart", "--entries", "7", "--class-archive");
    assertThat(restart.cells()).containsExactly(new Cell(256, 1024));
    assertThat(restart.entries()).isEqualTo(7);
    assertThat(restart.classArchive()).isTrue();
    assertThat(Options.parse("--scenario", "failover", "--cells", "16:2").cells())
        .containsExactly(new Cell(16, 2));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--scenario failover --absence | --absence has no effect with --scenario failover, only"
            + " with load",
        "--scenario failover --reads 1 | --reads has no effect with --scenario failover",
        "--scenario failover --rate 1 | --rate has no effect",
        "--scenario failover --mode http | --mode has no effect",
        "--scenario failover --measure 3 | only with load, idle",
        "--scenario failover --chart c.svg | --chart has no effect",
        "--scenario failover --cells 8:1,8:2 | --cells may name one cell only with --scenario"
            + " failover",
        "--scenario restart --prewarm 1 | --prewarm has no effect with --scenario restart, only"
            + " with load, failover",
        "--scenario idle --cells 8:1 | --cells has no effect with --scenario idle",
        "--scenario idle --keys 8 | --keys has no effect",
        "--entries 8 --scenario load | --entries has no effect with --scenario load, only with"
            + " restart",
        "--rows split | --rows has no effect with --scenario load, only with table",
        "--scenario table --sync off | --sync has no effect with --scenario table, only with load",
        "--scenario table --rows split --peer a=b | --peer has no effect unless --rows has",
        "--scenario table --rows etcd --mebibytes 1 | --mebibytes has no effect unless --rows has",
        "--scenario table --rows peers-2 | --rows has 'peers-2', but there are peers-1, peers-64,",
        "--scenario table --peer a | --peer is 'a', but must be NAME=COMMAND",
        "--scenario table --peer a=b --peer a=c | --peer has the name 'a', but each system needs",
        "--scenario wallet --sync off | --sync has no effect with --scenario wallet",
        "--scenario wallet --cases rates | --cases has 'rates', but the scenario wallet has",
        "--scenario wallet --cases hot --ids 1 | --ids has no effect unless --cases has late",
        "--scenario wallet --cases hot --beside-forgetting | --beside-forgetting has no effect",
        "--scenario features --rows peers | --rows has 'peers', but the scenario features has no",
        "--scenario features --smoke --measure 2 | --measure has no effect with --smoke",
        "--smoke | --smoke has no effect with --scenario load, only with features",
        "--scenario wallet --many-accounts 9 | --many-accounts is 9, but must be above --accounts",
        "--scenario wallet --cases hot --steady 5 | --steady has no effect unless --cases has",
        "--scenario service --cases hot | the scenario service has latency,overload,deploy,roll",
        "--scenario service --cases roll --cut 5 | --cut has no effect unless --cases has cut",
        "--scenario service --cases kill --restarts 1 | unless --cases has deploy or roll",
        "--scenario service --cases start --starter a=-Xmx2g | if --cases has only start",
        "--scenario service --starter etcd=-Xmx2g | but must be NAME=LIST",
        "--scenario service --starter a=/no/such | /no/such/examples/target has no jar",
        "--scenario service --starter a=@/no/such | that file cannot be read",
        "--scenario service --beside-restate | has no effect unless --cases has rates",
        "--scenario service --cases rates --etcd /usr/bin | if --cases has only start or rates",
        "--scenario service --cases rates --rate 5 | --rate has no effect unless --cases has",
        "--scenario service --rate 0 | needs a --rate above 0",
        "--scenario service --cases kill --ids 1 | --ids has no effect unless --cases has start",
        "--scenario service --cases start --restart-rate 1 | unless --cases has roll or kill",
        "--read-level stale | --read-level has no effect without --reads",
        "--prewarm 0 --prewarm-window 3 | --prewarm-window has no effect without a --prewarm",
        "--chart /no/such/place/c.svg | is to be drawn in /no/such/place, which is not a directory",
        "--mode http --cells 8:1025 | --mode http has a connection for each operation in flight,"
            + " 1024 at most"
      })
  void argument_isRefused_withoutEffect(String line, String message) {
    assertThatThrownBy(() -> Options.parse(line.split(" ")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }

  @Test
  void helpOfAScenario_describesEachOfItsCases() throws Exception {
    Map<String, Enum<?>[]> cases =
        Map.of(
            "wallet", WalletOptions.Case.values(),
            "service", ServiceOptions.Case.values(),
            "state", StateOptions.Case.values());
    for (var scenario : cases.entrySet()) {
      String help = Help.of(List.of("--scenario", scenario.getKey(), "--help"));
      for (Enum<?> each : scenario.getValue()) {
        assertThat(help).contains("\n  " + ProgramOptions.wordOf(each) + "  ");
      }
    }
    assertThat(Help.of(List.of("--help", "--scenario=table"))).contains("\n  {cells}  ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--help", "--scenario idle --help", "--help --scenario", "--scenario x"})
  void help_isGeneral_withoutAScenarioThatHasItsOwn(String line) throws Exception {
    assertThat(Help.of(List.of(line.split(" ")))).isEqualTo(OptionsParser.help());
  }

  @Test
  void missingValue_isRefused() {
    assertThatThrownBy(() -> Options.parse("--cells")).hasMessageContaining("needs a value");
  }

  @Test
  void releasedCommandLines_areAccepted() throws Exception {
    for (String[] arguments : Released.commandLines("benchmark")) {
      assertThat(Options.parse(arguments)).isNotNull();
    }
  }
}

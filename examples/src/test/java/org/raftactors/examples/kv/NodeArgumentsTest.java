package org.raftactors.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.examples.released.Released;

class NodeArgumentsTest {

  private static final List<String> GOOD =
      List.of(
          "--node-id", "n1",
          "--host", "127.0.0.1",
          "--port", "2551",
          "--http-port", "8081",
          "--seeds", "n1@127.0.0.1:2551,n2@127.0.0.1:2552",
          "--data-dir", "/tmp/x",
          "--partitions", "4");

  @Test
  void goodLine_isUnderstood() throws Exception {
    NodeArguments parsed = NodeArguments.parse(GOOD.toArray(String[]::new));
    assertThat(parsed.nodeId()).isEqualTo("n1");
    assertThat(parsed.bind()).isEqualTo("127.0.0.1");
    assertThat(parsed.partitions()).isEqualTo(4);
    assertThat(parsed.seeds())
        .containsExactly(
            new NodeArguments.Seed("n1", "127.0.0.1", 2551),
            new NodeArguments.Seed("n2", "127.0.0.1", 2552));
  }

  @Test
  void ownSeed_isFound_whenItIsSpelledUnlikeTheHost() throws Exception {
    String line = String.join(" ", GOOD).replace("@127.0.0.1", "@LocalHost.");
    var parsed = NodeArguments.parse(line.replace("127.0.0.1", "localhost").split(" "));
    assertThat(parsed.seeds()).extracting(NodeArguments.Seed::host).containsOnly("localhost");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--node-id | n 1 | --node-id is 'n 1', but a node id consists of",
        "--host | a/b | --host is 'a/b', but must be a host name",
        "--host | kv_1 | --host is 'kv_1', but must be a host name or an address: a host is a name"
            + " of",
        "--host | ::1 | IPv6 in brackets",
        "--bind | my host | --bind is 'my host'",
        "--seeds | n1@127.0.0.1:2551,n2@kv_2:2552 | --seeds is 'kv_2'",
        "--port | 0 | --port is '0', but must be a number from 1 to 65535",
        "--port | 65536 | --port is '65536'",
        "--port | http | --port is 'http'",
        "--http-port | 2551 | --http-port is '2551', but must not be the same as --port",
        "--seeds | n1 | --seeds has 'n1', but each seed is written ID@HOST:PORT",
        "--seeds | n1@127.0.0.1:x | --seeds is 'x'",
        "--seeds | n2@127.0.0.1:2552 | must contain this node, n1@127.0.0.1:2551",
        "--seeds | n1@127.0.0.1:2551,n1@127.0.0.1:2552 | may occur only once",
        "--seeds | n1@127.0.0.1:2551,n2@127.0.0.1:2551 | may occur only once",
        "--data-dir | ' ' | --data-dir is ' ', but must name a directory",
        "--partitions | 100001 | --partitions is '100001', but must be a number from 1 to 100000"
      })
  void badValue_isRefusedNamingArgumentValueAndRule(String name, String value, String message) {
    List<String> line = new ArrayList<>(with("--bind", "0.0.0.0"));
    line.set(line.indexOf(name) + 1, value);
    refused(line, message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"[::1]", "[fe80::1%eth0]", "10.0.0.1", "kv-1", "KV1.example.com", "n1."})
  void usualHosts_areAccepted(String host) throws Exception {
    List<String> line = new ArrayList<>(GOOD);
    line.set(line.indexOf("--host") + 1, host);
    line.set(line.indexOf("--seeds") + 1, "n1@" + host + ":2551");
    assertThat(NodeArguments.parse(line.toArray(String[]::new)).host()).isEqualTo(host);
  }

  @ParameterizedTest
  @ValueSource(strings = {"::", "::1", "0.0.0.0", "eth_0"})
  void bindAddress_isAccepted_whenOtherNodesCannotUseIt(String bind) throws Exception {
    NodeArguments parsed = NodeArguments.parse(with("--bind", bind).toArray(String[]::new));
    assertThat(parsed.bind()).isEqualTo(bind);
  }

  @Test
  void hostName_isAccepted_whenNoOtherNodeNeedsIt() throws Exception {
    List<String> line = new ArrayList<>(GOOD);
    line.set(line.indexOf("--host") + 1, "my_host");
    line.set(line.indexOf("--seeds") + 1, "n1@my_host:2551");
    assertThat(NodeArguments.parse(line.toArray(String[]::new)).host()).isEqualTo("my_host");
  }

  @Test
  void badShape_isRefused() {
    refused(with("--colour", "red"), "'--colour' is not an argument");
    refused(with("--bind"), "--bind needs a value");
    refused(with("--port", "2551"), "--port is given twice");
    refused(GOOD.subList(2, GOOD.size()), "--node-id is missing");
  }

  @Test
  void bind_changesTheBoundAddressOnly() throws Exception {
    NodeArguments parsed = NodeArguments.parse(with("--bind", "0.0.0.0").toArray(String[]::new));
    Config config = parsed.config();
    assertThat(config.getString("pekko.remote.artery.canonical.hostname")).isEqualTo("127.0.0.1");
    assertThat(config.getString("pekko.remote.artery.bind.hostname")).isEqualTo("0.0.0.0");
  }

  @Test
  void bootstrap_canBeTurnedOff() throws Exception {
    String key = "raft-actors.node.bootstrap";
    assertThat(NodeArguments.parse(GOOD.toArray(String[]::new)).config().getString(key))
        .isEqualTo("auto");
    NodeArguments parsed = NodeArguments.parse(with("--bootstrap", "off").toArray(String[]::new));
    assertThat(parsed.config().getBoolean(key)).isFalse();
    refused(with("--bootstrap", "no"), "--bootstrap is 'no', but must be on or off");
  }

  private static final List<String> JOINING =
      List.of(
          "--node-id", "n4",
          "--host", "127.0.0.1",
          "--port", "2554",
          "--http-port", "8084",
          "--join", "n1@127.0.0.1:2551,n3@127.0.0.1:2553",
          "--data-dir", "/tmp/x");

  private static List<String> joining(String... more) {
    List<String> line = new ArrayList<>(JOINING);
    line.addAll(List.of(more));
    return line;
  }

  @Test
  void joiningNode_needsOthersOnly() throws Exception {
    Config plain = NodeArguments.parse(JOINING.toArray(String[]::new)).config();
    assertThat(plain.getBoolean("raft-actors.node.join")).isTrue();
    assertThat(plain.getString("raft-actors.node.replaces")).isEmpty();
    assertThat(plain.getStringList("raft-actors.node.initial-nodes"))
        .containsExactly("n1@127.0.0.1:2551", "n3@127.0.0.1:2553");
    Config replacing =
        NodeArguments.parse(joining("--replaces", "n2").toArray(String[]::new)).config();
    assertThat(replacing.getString("raft-actors.node.replaces")).isEqualTo("n2");
    assertThat(NodeArguments.parse(GOOD.toArray(String[]::new)).config())
        .satisfies(config -> assertThat(config.getBoolean("raft-actors.node.join")).isFalse());
  }

  @Test
  void joiningNode_isRefused_whenItsArgumentsContradictEachOther() {
    refused(joining("--seeds", "n4@127.0.0.1:2554"), "--join and --seeds are given");
    refused(joining("--partitions", "4"), "takes over the number of its cluster");
    refused(joining("--replaces", "n 2"), "--replaces is 'n 2', but a node id consists of");
    refused(joining("--replaces", "n4"), "--replaces is 'n4', but that is this node");
    refused(with("--replaces", "n2"), "--replaces needs --join");
    List<String> alone = new ArrayList<>(JOINING);
    alone.set(alone.indexOf("--join") + 1, "n4@127.0.0.1:2554");
    refused(alone, "--join is 'n4@127.0.0.1:2554', but must name another node than this one");
    alone.set(alone.indexOf("--join") + 1, "127.0.0.1:2551");
    refused(alone, "--join has '127.0.0.1:2551', but each node is written ID@HOST:PORT");
  }

  private static List<String> with(String... more) {
    List<String> line = new ArrayList<>(GOOD);
    line.addAll(List.of(more));
    return line;
  }

  private static void refused(List<String> line, String message) {
    assertThatThrownBy(() -> NodeArguments.parse(line.toArray(String[]::new)))
        .isInstanceOf(BadArgumentException.class)
        .hasMessageContaining(message);
  }

  @Test
  void releasedCommandLines_areAccepted() throws Exception {
    for (String[] arguments : Released.commandLines("kv-node")) {
      assertThat(NodeArguments.parse(arguments)).isNotNull();
    }
  }

  @Test
  void ordinarySpellings_giveTheSameArguments() throws Exception {
    String common = "--node-id|n1|--host|h|--port|1|--http-port|2|--partitions|100000|";
    assertThat(
            NodeArguments.parse(
                (common + "--seeds|n1@h:1, n2@h:3 |--data-dir|data\r").split("\\|", -1)))
        .isEqualTo(
            NodeArguments.parse(
                (common + "--seeds|n1@h:1,n2@h:3|--data-dir|data").split("\\|", -1)));
  }
}

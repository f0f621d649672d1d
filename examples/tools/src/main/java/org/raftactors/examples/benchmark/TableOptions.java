package org.raftactors.examples.benchmark;

import static org.raftactors.examples.ProgramOptions.wordOf;

import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The options that only the scenario {@code table} has.
 *
 * @param rows the chosen rows, in the order of the table
 * @param peers the command of each peer, by the peer's name
 */
record TableOptions(List<Row> rows, Map<String, String> peers) {

  /** A comparison. The first word of its name is its group. */
  enum Row {
    PEERS_1(1),
    PEERS_64(64),
    PEERS_1024(1_024),
    ETCD_1(1),
    ETCD_64(64),
    ETCD_256(256),
    PARTITIONS_16(1_024),
    PARTITIONS_1024(1_024),
    SPLIT(0);

    /** The writes in flight, or 0 if they come at a fixed rate. */
    final int window;

    Row(int window) {
      this.window = window;
    }

    String word() {
      return wordOf(this).replace('_', '-');
    }

    /** True for the name of this row, and for that of its group. */
    boolean isIn(String name) {
      return word().equals(name) || word().startsWith(name + "-");
    }
  }

  /**
   * Reads the values of {@code --rows} and {@code --peer}.
   *
   * @throws IllegalArgumentException naming what is wrong
   */
  static TableOptions parse(String rows, List<String> peers) {
    Set<Row> chosen = EnumSet.noneOf(Row.class);
    for (String name : rows.split(",", -1)) {
      List<Row> named = Stream.of(Row.values()).filter(row -> row.isIn(name)).toList();
      if (named.isEmpty()) {
        throw new IllegalArgumentException(
            "--rows has '%s', but there are %s, and the groups peers, etcd and partitions"
                .formatted(name, words(List.of(Row.values()))));
      }
      chosen.addAll(named);
    }
    Map<String, String> commands = new LinkedHashMap<>();
    for (String peer : peers) {
      if (!peer.matches("(?s)\\w[\\w .-]*=\\s*\\S.*")) {
        throw new IllegalArgumentException(
            "--peer is '%s', but must be NAME=COMMAND, with a name of letters, digits, spaces, dots and hyphens"
                .formatted(peer));
      }
      String[] parts = peer.split("=", 2);
      if (parts[0].equals(Results.OURS) || commands.put(parts[0], parts[1]) != null) {
        throw new IllegalArgumentException(
            "--peer has the name '" + parts[0] + "', but each system needs a name of its own");
      }
    }
    return new TableOptions(List.copyOf(chosen), Collections.unmodifiableMap(commands));
  }

  /** Returns the chosen rows of a group. */
  List<Row> of(String group) {
    return rows.stream().filter(row -> row.isIn(group)).toList();
  }

  TableOptions without(String group) {
    return new TableOptions(rows.stream().filter(row -> !row.isIn(group)).toList(), peers);
  }

  static String words(List<Row> rows) {
    return rows.stream().map(Row::word).collect(Collectors.joining(", "));
  }
}

package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/** The answer of {@code /cluster/nodes} as lines for people: a row for each node of the cluster. */
final class NodeTable {

  private static final List<String> HEAD =
      List.of(
          "NODE", "ADDRESS", "STATE", "LEVEL", "REPLICAS", "LEADERS", "CAUGHT UP", "BEHIND", "");

  /** Columns with numbers, which end below one another. */
  private static final int FIRST_NUMBER = 3;

  private static final int LAST_NUMBER = 7;

  private NodeTable() {}

  static List<String> lines(JsonNode report) {
    List<List<String>> rows = new ArrayList<>(List.of(HEAD));
    List<String> gone = new ArrayList<>();
    int newest = 0;
    for (JsonNode node : report.path("nodes")) {
      newest = Math.max(newest, node.path("level").asInt());
    }
    for (JsonNode node : report.path("nodes")) {
      if (node.path("state").asText().equals("gone")) {
        gone.add(node.path("id").asText());
      } else {
        rows.add(row(node, newest));
      }
    }
    List<String> lines = new ArrayList<>(Columns.aligned(rows, FIRST_NUMBER, LAST_NUMBER));
    if (!gone.isEmpty()) {
      lines.add("gone for good: " + String.join(", ", gone));
    }
    lines.add("level of the cluster: " + report.path("level").asText("?"));
    return lines;
  }

  private static List<String> row(JsonNode node, int newest) {
    return List.of(
        node.path("id").asText(),
        node.path("host").asText() + ":" + node.path("port").asText(),
        node.path("state").asText(),
        node.path("level").asText(),
        node.path("replicas").asText(),
        node.path("leaders").asText("?"),
        node.path("caughtUp").asText("?"),
        node.path("entriesBehind").asText("?"),
        remark(node, newest));
  }

  private static String remark(JsonNode node, int newest) {
    List<String> remarks = new ArrayList<>();
    if (node.has("zone")) {
      remarks.add("in zone " + Columns.key(node.path("zone").asText()));
    }
    if (node.has("unreachableSince")) {
      remarks.add("unreachable since " + node.path("unreachableSince").asText());
    } else if (!node.has("leaders") && node.path("level").asInt() > 0) {
      remarks.add("has not answered");
    }
    if (!node.path("mayLead").asBoolean(true)) {
      remarks.add("drained");
    }
    if (node.has("replaces")) {
      remarks.add("in place of " + node.path("replaces").asText());
    }
    if (node.path("level").asInt() < newest) {
      remarks.add("runs an older release");
    }
    return String.join(", ", remarks);
  }
}

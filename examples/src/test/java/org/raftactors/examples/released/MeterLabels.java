package org.raftactors.examples.released;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Describes the library's meters in a scrape of Prometheus. A line has a name and its labels, each
 * with its values unless those depend on the cluster: {@code raft_a kind=read,write node}.
 */
final class MeterLabels {

  private static final Pattern SERIES = Pattern.compile("(?m)^(raft_\\w+)(.*) \\S+$");
  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"([^\"]*)\"");
  private static final Set<String> OF_THE_CLUSTER =
      Set.of("node", "partition", "follower", "peer", "projection");

  private MeterLabels() {}

  /** Returns a line for each meter, or several lines if its series differ in their labels. */
  static List<String> describe(String scrape) {
    Map<String, Map<String, Set<String>>> meters = new TreeMap<>();
    for (MatchResult series : SERIES.matcher(scrape).results().toList()) {
      Map<String, String> labels = new TreeMap<>();
      LABEL.matcher(series.group(2)).results().forEach(it -> labels.put(it.group(1), it.group(2)));
      var values =
          meters.computeIfAbsent(series.group(1) + " " + labels.keySet(), any -> new TreeMap<>());
      labels.forEach(
          (label, value) -> values.computeIfAbsent(label, any -> new TreeSet<>()).add(value));
    }
    List<String> lines = new ArrayList<>();
    meters.forEach((meter, values) -> lines.add(lineOf(nameOf(meter), values)));
    return lines;
  }

  private static String lineOf(String name, Map<String, Set<String>> labels) {
    List<String> words = new ArrayList<>(List.of(name));
    labels.forEach(
        (label, values) ->
            words.add(
                OF_THE_CLUSTER.contains(label) ? label : label + "=" + String.join(",", values)));
    return String.join(" ", words);
  }

  /** Returns a text for each released line that today's lines do not keep. */
  static List<String> breaks(List<String> released, List<String> today) {
    List<String> breaks = new ArrayList<>();
    for (String old : released) {
      List<String> now = today.stream().filter(line -> nameOf(line).equals(nameOf(old))).toList();
      if (now.size() != 1 || !keeps(labelsOf(now.get(0)), labelsOf(old))) {
        breaks.add("released: " + old + ", today: " + now);
      }
    }
    return breaks;
  }

  private static boolean keeps(Map<String, List<String>> now, Map<String, List<String>> old) {
    return now.keySet().equals(old.keySet())
        && old.entrySet().stream()
            .allMatch(it -> now.getOrDefault(it.getKey(), List.of()).containsAll(it.getValue()));
  }

  private static String nameOf(String line) {
    return line.split(" ", 2)[0];
  }

  private static Map<String, List<String>> labelsOf(String line) {
    Map<String, List<String>> labels = new TreeMap<>();
    String[] words = line.split(" ", -1);
    for (int i = 1; i < words.length; i++) {
      List<String> parts = List.of(words[i].split("[=,]", -1));
      labels.put(parts.get(0), parts.subList(1, parts.size()));
    }
    return labels;
  }
}

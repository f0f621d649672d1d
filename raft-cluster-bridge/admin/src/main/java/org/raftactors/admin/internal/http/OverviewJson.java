package org.raftactors.admin.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.runtime.explain.CallFacts;
import org.raftactors.cluster.internal.runtime.explain.Overview;
import org.raftactors.cluster.internal.runtime.explain.ServiceFacts;
import org.raftactors.cluster.internal.runtime.explain.ServiceFacts.Period;

/** Adds readiness, versions, sizes, load and calls to the JSON of an explanation. */
final class OverviewJson {

  private OverviewJson() {}

  static ObjectNode of(Overview overview, boolean detailed, OperatedNode node) {
    ObjectNode json = ExplanationJson.of(overview.explanation(), detailed);
    List<OperatedNode.Member> members = node.members();
    for (JsonNode each : json.path("nodes")) {
      factsOf(overview, each.path("id"))
          .ifPresent(it -> ((ObjectNode) each).put("ready", it.ready()));
      members.stream()
          .filter(member -> member.address().endsWith("@" + each.path("address").asText()))
          .forEach(member -> ((ObjectNode) each).put("appVersion", member.appVersion()));
    }
    for (JsonNode each : json.path("partitions")) {
      factsOf(overview, each.path("leader"))
          .map(leader -> leader.sizes().get(each.path("id").asLong()))
          .ifPresent(bytes -> ((ObjectNode) each).put("bytes", bytes));
    }
    addLoad(json.putArray("load"), overview);
    addCalls(json.putArray("calls"), overview.calls());
    markRepeats(json.path("findings"));
    return PartitionJson.complete(json, node);
  }

  private static Optional<ServiceFacts> factsOf(Overview overview, JsonNode id) {
    return Optional.ofNullable(id.textValue()).map(NodeId::new).map(overview.services()::get);
  }

  /** Sums up each kind. */
  private static void addCalls(ArrayNode calls, List<CallFacts> nodes) {
    Map<String, ObjectNode> byName = new TreeMap<>();
    Function<String, ObjectNode> empty =
        name -> calls.objectNode().put("kind", name).put("waiting", 0).put("running", 0);
    for (CallFacts node : nodes) {
      for (CallFacts.Kind each : node.kinds().orElse(List.of())) {
        ObjectNode sum = byName.computeIfAbsent(each.name(), empty);
        sum.put("running", sum.path("running").asLong() + each.running());
        sum.put("paused", sum.path("paused").asBoolean() || each.paused());
      }
      for (CallFacts.Backlog each : node.backlogs()) {
        ObjectNode sum = byName.computeIfAbsent(each.kind(), empty);
        sum.put("waiting", sum.path("waiting").asLong() + each.count());
        if (each.ageMillis() >= sum.path("oldestMillis").asLong()) {
          sum.put("oldestMillis", each.ageMillis());
          sum.put("cause", each.cause().toLowerCase(Locale.ROOT).replace('_', '-'));
        }
      }
    }
    calls.addAll(byName.values());
  }

  /** Matches the nodes' periods by their age, so that their clocks need not agree. */
  private static void addLoad(ArrayNode load, Overview overview) {
    Map<Integer, List<Period>> byAge = new TreeMap<>();
    for (ServiceFacts node : overview.services().values()) {
      for (int age = 0; age < node.periods().size(); age++) {
        byAge.computeIfAbsent(age, any -> new ArrayList<>()).add(node.periods().get(age));
      }
    }
    for (List<Period> periods : byAge.values()) {
      double requests = periods.stream().mapToDouble(it -> 1e3 * it.requests() / it.millis()).sum();
      double failures = periods.stream().mapToDouble(it -> 1e3 * it.failures() / it.millis()).sum();
      ObjectNode point = load.addObject();
      point.put("requestsPerSecond", requests).put("failuresPerSecond", failures);
      p99(periods).ifPresent(nanos -> point.put("p99Micros", Math.round(nanos / 1_000)));
    }
  }

  /** Interpolates within a bucket as Prometheus does, so that page and dashboard agree. */
  private static Optional<Double> p99(List<Period> periods) {
    Map<Long, Long> counts = new TreeMap<>();
    for (Period period : periods) {
      period.durations().forEach(each -> counts.merge(each.upperBound(), each.count(), Long::sum));
    }
    double rank = 0.99 * counts.values().stream().mapToLong(count -> count).sum();
    long lower = 0;
    for (Map.Entry<Long, Long> bucket : counts.entrySet()) {
      if (bucket.getValue() > 0 && rank <= bucket.getValue()) {
        long width = bucket.getKey() == Long.MAX_VALUE ? 0 : bucket.getKey() - lower;
        return Optional.of(lower + width * rank / bucket.getValue());
      }
      rank -= bucket.getValue();
      lower = bucket.getKey();
    }
    return Optional.empty();
  }

  /** People see equal findings of replicas once. Programs still find one for each node. */
  private static void markRepeats(JsonNode findings) {
    Map<List<Object>, JsonNode> firsts = new HashMap<>();
    for (JsonNode each : findings) {
      if (each.has("node") && !each.path("partitions").isEmpty()) {
        String node = each.path("node").asText();
        String names = " on " + Pattern.quote(node) + " |(?<=\\d)/r\\d+";
        String text = each.path("text").asText().replaceAll(names, " ");
        JsonNode first =
            firsts.putIfAbsent(List.of(text, each.path("partitions"), each.path("remedy")), each);
        if (first != null) {
          first.withArrayProperty("alsoOn").add(node);
          ((ObjectNode) each).put("repeated", true);
        }
      }
    }
  }
}

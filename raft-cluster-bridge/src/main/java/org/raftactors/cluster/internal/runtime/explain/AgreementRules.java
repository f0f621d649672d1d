package org.raftactors.cluster.internal.runtime.explain;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.MappedNode;

/** Finds settings that should be the same on all nodes and clients, and are not. */
record AgreementRules(Survey survey, Findings findings) {

  void apply() {
    Map<String, Map<String, List<NodeId>>> bySetting = new TreeMap<>();
    for (MappedNode node : survey.nodes()) {
      Map<String, String> own =
          survey.facts(node.id()).settings().map(SettingFacts::values).orElse(Map.of());
      survey
          .facts(node.id())
          .settings()
          .flatMap(SettingFacts::shortIds)
          .ifPresent(text -> shortIds(node.id(), text));
      own.forEach(
          (path, value) ->
              bySetting
                  .computeIfAbsent(path, any -> new LinkedHashMap<>())
                  .computeIfAbsent(value, any -> new ArrayList<>())
                  .add(node.id()));
    }
    bySetting.forEach(this::compare);
  }

  private void shortIds(NodeId leader, String text) {
    findings
        .warning(Code.IDS_EXPIRE_EARLY, text)
        .at(leader)
        .report(
            "Give every process that proposes the same value, including clients without a"
                + " replica.");
  }

  private void compare(String path, Map<String, List<NodeId>> nodesByValue) {
    if (nodesByValue.size() > 1) {
      List<String> values =
          nodesByValue.entrySet().stream()
              .map(each -> each.getKey() + " on " + Words.some(each.getValue()))
              .toList();
      findings
          .warning(Code.SETTINGS_DIFFER, path + " is " + String.join(", and ", values))
          .report("Give all nodes the same value, and restart the changed nodes one at a time.");
    }
  }
}

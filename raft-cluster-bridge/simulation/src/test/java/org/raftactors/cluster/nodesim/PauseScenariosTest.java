package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.raftactors.cluster.nodesim.planted.NodeBug;
import org.raftactors.planted.BuggyCode;

/** Each {@link PauseScenario} passes the judges, and fails them with its planted bugs. */
@Tag("long")
class PauseScenariosTest {

  private static final Map<String, String> SCENARIOS_OF_BUGS =
      Map.ofEntries(
          Map.entry("archive-gate-is-ignored", "late pause"),
          Map.entry("archive-late-pause-counts", "late pause"),
          Map.entry("archive-expired-pause-counts", "expired pause"),
          Map.entry("archive-other-pause-counts", "second pause"),
          Map.entry("archive-restarted-replica-counts", "restart in a pause"),
          Map.entry("archive-cautious-replica-counts", "lost write"),
          Map.entry("archive-target-from-any-replica", "expired pause"),
          Map.entry("archive-term-is-ignored", "overwritten end"),
          Map.entry("archive-minority-is-enough", "lagging minority"),
          Map.entry("archive-learner-counts-as-voter", "lagging learner"),
          Map.entry("archive-layouts-may-differ", "removal"),
          Map.entry("archive-fence-is-ignored", "split"),
          Map.entry("archive-prunes-a-needed-base", "pruning"),
          Map.entry("archive-holds-logs-for-ever", "dead store"),
          Map.entry("archive-gap-is-not-reported", "dead store"));

  static Set<String> scenarios() {
    return PauseScenario.ALL.keySet();
  }

  @ParameterizedTest
  @MethodSource("scenarios")
  void scenario_breaksNoPromise(String name) throws IOException {
    assertThat(PauseScenario.play(name, "")).isEmpty();
  }

  @Test
  void plantedBugs_areFound() throws Exception {
    List<NodeBug> bugs =
        NodeBug.all().stream().filter(bug -> SCENARIOS_OF_BUGS.containsKey(bug.name())).toList();
    assertThat(bugs).hasSize(SCENARIOS_OF_BUGS.size());
    Map<String, Object> missed = new TreeMap<>();
    try (BuggyCode buggy = NodeBug.patch().load(name -> true)) {
      Method play =
          buggy
              .loadClass(PauseScenario.class.getName())
              .getMethod("play", String.class, String.class);
      for (NodeBug bug : bugs) {
        String violation =
            (String)
                buggy.asContext(
                    () -> play.invoke(null, SCENARIOS_OF_BUGS.get(bug.name()), bug.name()));
        if (!bug.breaks().matcher(violation).lookingAt()) {
          missed.put(bug.name(), violation);
        }
      }
    }
    assertThat(missed).isEmpty();
  }
}

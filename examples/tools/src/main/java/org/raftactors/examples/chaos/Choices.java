package org.raftactors.examples.chaos;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.raftactors.examples.chaos.Ranges.Partition;

/**
 * The changes that can succeed just now, as an operator finds them who looks before asking. A
 * partition has one plan at a time, and is split or merged only while all its replicas run.
 *
 * @param map partitions by position
 * @param running of each node that answers, the partitions whose replicas run there
 * @param asked partitions for which a request is under way, which the map may not show yet
 */
record Choices(List<Partition> map, Map<String, Set<Integer>> running, Set<Integer> asked) {

  /** A request below {@code /cluster/}, and the partitions that it keeps busy. */
  record Choice(String request, Set<Integer> partitions) {}

  static final int FEWEST = 6;
  static final int MOST = 12;

  Choices {
    map = List.copyOf(map);
    running = Map.copyOf(running);
    asked = Set.copyOf(asked);
  }

  /** Splits of the wider half of the partitions that are free, so that each keeps some keys. */
  List<Choice> splits() {
    List<Partition> free =
        map.stream()
            .filter(this::isFree)
            .sorted((a, b) -> Long.compareUnsigned(b.last() - b.first(), a.last() - a.first()))
            .toList();
    return free.stream()
        .limit(map.size() < MOST ? (free.size() + 1) / 2 : 0)
        .map(each -> new Choice("split?partition=" + each.id(), Set.of(each.id())))
        .toList();
  }

  List<Choice> merges() {
    List<Choice> merges = new ArrayList<>();
    for (int i = 1; i < map.size() && map.size() > FEWEST; i++) {
      if (isFree(map.get(i - 1)) && isFree(map.get(i))) {
        int lower = map.get(i - 1).id();
        int upper = map.get(i).id();
        merges.add(
            new Choice("merge?partition=%s&with=%s".formatted(lower, upper), Set.of(lower, upper)));
      }
    }
    return merges;
  }

  /**
   * Moves to nodes that answer. Those away from a silent node come first: they free a partition.
   */
  List<Choice> moves() {
    List<Choice> all = new ArrayList<>();
    List<Choice> repairs = new ArrayList<>();
    for (Partition partition : map) {
      for (String to : running.keySet().stream().sorted().toList()) {
        if (!isBusy(partition) && !partition.nodes().contains(to)) {
          for (String from : partition.nodes()) {
            String request = "move?partition=%s&from=%s&to=%s".formatted(partition.id(), from, to);
            (running.containsKey(from) ? all : repairs)
                .add(new Choice(request, Set.of(partition.id())));
          }
        }
      }
    }
    return repairs.isEmpty() ? all : repairs;
  }

  private boolean isBusy(Partition partition) {
    return !partition.plan().isEmpty() || asked.contains(partition.id());
  }

  private boolean isFree(Partition partition) {
    return !isBusy(partition)
        && partition.nodes().stream()
            .allMatch(node -> running.getOrDefault(node, Set.of()).contains(partition.id()));
  }
}

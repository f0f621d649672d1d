package org.raftactors.cluster.nodesim.archive;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.raftactors.cluster.internal.runtime.explain.Explanation;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;

/** Judges the findings {@code log-archive-*}, each by its code and its node if it has one. */
record Alarms(Site site) {

  static final String BEHIND = "log-archive-behind";
  static final String GAP = "log-archive-gap";
  static final String UNREADABLE = "log-archive-unreadable";

  /** A node that could not read the archive tries again after 15 s. */
  private static final Duration PATIENCE = Duration.ofSeconds(45);

  static String unreadableAt(Machine machine) {
    return UNREADABLE + " at " + machine.nodeId();
  }

  /**
   * Asks until a node reports all due findings and only allowed findings.
   *
   * @param applies tells whether the reasons for the demand still hold
   */
  void demand(Supplier<List<String>> due, Predicate<String> isAllowed, BooleanSupplier applies) {
    World world = site.world();
    for (long end = world.now() + PATIENCE.toNanos(); applies.getAsBoolean(); ) {
      Map<String, String> found = ask();
      List<String> missing = due.get().stream().filter(each -> !found.containsKey(each)).toList();
      List<String> untrue = found.keySet().stream().filter(isAllowed.negate()).toList();
      if (missing.isEmpty() && untrue.isEmpty()) {
        found.keySet().forEach(each -> world.count("archive: true " + each.split(" ", -1)[0]));
        return;
      } else if (world.now() > end && applies.getAsBoolean()) {
        world.fail(
            Archives.JUDGE,
            "explain lacks %s, and wrongly reports %s, in %s".formatted(missing, untrue, found));
      }
      world.runFor(Duration.ofSeconds(3));
    }
  }

  /** Returns the texts of the findings of one node. */
  Map<String, String> ask() {
    Map<String, String> found = new TreeMap<>();
    for (Machine machine : site.serving().stream().limit(1).toList()) {
      NodeProcess at = machine.process();
      CompletableFuture<Explanation> answer =
          CompletableFuture.supplyAsync(() -> at.node().cluster().explain(), at.process())
              .thenCompose(stage -> stage);
      site.world().runUntil(answer::isDone, Duration.ofSeconds(15));
      answer
          .thenApply(Explanation::findings)
          .exceptionally(failure -> List.of())
          .getNow(List.of())
          .stream()
          .filter(each -> each.code().startsWith("log-archive-"))
          .forEach(
              each ->
                  found.put(
                      each.code() + each.node().map(node -> " at " + node.value()).orElse(""),
                      each.text()));
    }
    return found;
  }
}

package org.raftactors.cluster.nodesim;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.StalledPair;
import org.raftactors.cluster.internal.runtime.post.StalledPairPage;

/** A scheduled command fails in thousands of keys of a whole node, until its code is fixed. */
@Tag("long")
class MassStallsTest {

  /** A count of a third of so many pairs takes several steps. */
  private static final int KEYS = 3_600;

  private final RecordingNode node = new RecordingNode(1, Map.of());
  private int failures;
  private int arrivals;
  private boolean isFixed;

  @AfterEach
  void close() {
    node.close();
  }

  private long stalledByExplain() {
    return node.cluster.findings("messages-stalled").stream()
        .mapToLong(each -> each.figures().get("pairs"))
        .sum();
  }

  private StalledPairPage page(String token) {
    return node.cluster.ask(node.machine, at -> at.cluster().pageOfStalledPairs(token, 900));
  }

  @Test
  void pairs_areCountedListedAndDelivered_acrossASplit() {
    node.code =
        (context, key, verb, state) -> {
          if (verb.equals("schedule")) {
            IntStream.range(0, KEYS)
                .mapToObj(i -> "k" + i)
                .filter(state::owns)
                .forEach(each -> state.of(each).schedule("", context.timestamp(), each + " add"));
          } else if (isFixed) {
            arrivals++;
          } else {
            failures++;
            throw new IllegalStateException("a bug");
          }
        };
    IntStream.range(0, 100)
        .mapToObj(i -> "k" + i)
        .collect(toMap(node.machine.process().node()::partitionFor, key -> key, (a, b) -> a))
        .values()
        .stream()
        .sorted()
        .forEach(key -> node.propose(key, "schedule").resultOrThrow());
    node.cluster.pass(20);
    assertThat(stalledByExplain()).isEqualTo(KEYS);

    StalledPairPage first = page("");
    PartitionId partition = first.pairs().get(0).partition();
    node.cluster.ask(node.machine, at -> at.cluster().partitions().split(partition));
    node.cluster.pass(20);
    assertThat(node.machine.process().node().partitionIds()).hasSize(4);
    assertThat(stalledByExplain()).isEqualTo(KEYS);
    List<StalledPair> listed = new ArrayList<>(first.pairs());
    for (Optional<String> next = first.next(); next.isPresent(); ) {
      StalledPairPage page = page(next.get());
      assertThat(page.total()).isEqualTo(KEYS);
      listed.addAll(page.pairs());
      next = page.next();
    }
    assertThat(first.pairs()).hasSize(900);
    assertThat(listed.stream().map(StalledPair::from).distinct())
        .hasSize(KEYS)
        .hasSameSizeAs(listed);

    failures = 0;
    node.cluster.pass(60);
    assertThat(failures).as("failed retries of four partitions").isBetween(1, 4 * 200);

    isFixed = true;
    node.cluster.world.runUntil(() -> arrivals > 0, Duration.ofMinutes(1));
    node.cluster.pass(20);
    assertThat(arrivals).isEqualTo(KEYS);
    assertThat(page("")).isEqualTo(new StalledPairPage(List.of(), List.of(), 0, Optional.empty()));
    assertThat(node.countOf("k7")).isOne();
  }
}

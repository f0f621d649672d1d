package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.nodesim.ViewCluster.BY_NUMBER;

import java.lang.reflect.InvocationTargetException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.raftactors.ProposalResult;
import org.raftactors.ReadResult;
import org.raftactors.Rejection;
import org.raftactors.cluster.nodesim.faults.DiskFault;
import org.raftactors.cluster.nodesim.faults.NetworkFault;
import org.raftactors.cluster.nodesim.faults.ProcessFault;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.operator.PartitionCall;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Storm;
import org.raftactors.cluster.nodesim.schedule.Trigger;
import org.raftactors.planted.Patch;
import org.raftactors.planted.PlantedBug;
import org.raftactors.planted.Switches;
import org.raftactors.state.Search;
import org.raftactors.state.ViewPage;
import org.slf4j.LoggerFactory;

/**
 * Searches a view during storms of faults, splits, merges and rebuilds. In each answer, each row
 * must be as in some version of its key, from the last that was acknowledged before the search to
 * the last that was sent before its end. Every second run has tiny pages and writes.
 *
 * <p>The properties {@code nodes.seed} and {@code nodes.schedules} choose other runs.
 */
@Tag("long")
class ViewSimulationTest {
  private static final String BUGS = "views.txt";
  private static final String JUDGE = "views";
  private static final List<String> KEYS = IntStream.range(0, 12).mapToObj(i -> "k" + i).toList();
  private static final List<Action> FAULTS =
      List.of(
          ProcessFault.KILL,
          ProcessFault.KILL,
          ProcessFault.STOP,
          ProcessFault.PAUSE,
          ProcessFault.POWER_CUT,
          ProcessFault.CLOCK_JUMP,
          NetworkFault.CUT,
          NetworkFault.ONE_WAY_CUT,
          NetworkFault.LOSS,
          NetworkFault.DELAY,
          DiskFault.LAGGING_DISK,
          DiskFault.HANGING_DISK);

  static LongStream seeds() {
    long first = Long.getLong("nodes.seed", 1);
    return LongStream.range(first, first + Integer.getInteger("nodes.schedules", 2));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void search_seesAcknowledgedWrites_whileFaultsStrike(long seed) {
    Map<String, Long> counters = play(seed);

    assertThat(counters.get("search answered")).as(counters.toString()).isGreaterThan(50);
    assertThat(counters).doesNotContainKeys("search view-changed", "search view-stopped");
  }

  @Test
  @Tag("release")
  @Tag("planted")
  void plantedBugs_areFound() throws Exception {
    assertThat(new Patch(PlantedBug.in(BUGS)).search(BugsLeft.class)).isEqualTo(List.of());
  }

  /** Runs in the copy of the code that has the bugs. */
  public static final class BugsLeft implements Callable<List<String>> {
    @Override
    public List<String> call() {
      return PlantedBug.in(BUGS).stream()
          .filter(bug -> LongStream.rangeClosed(1, 4).noneMatch(seed -> isFound(bug, seed)))
          .map(PlantedBug::name)
          .toList();
    }

    private static boolean isFound(PlantedBug bug, long seed) {
      return Switches.with(List.of(bug.name()), () -> verdictOf(bug, seed))
          .outcome()
          .contains(bug.breaks());
    }

    private static String verdictOf(PlantedBug bug, long seed) {
      try {
        if (bug.values("with").isEmpty()) {
          play(seed);
        } else {
          ViewScenariosTest.class
              .getDeclaredMethod(bug.values("with").getFirst())
              .invoke(new ViewScenariosTest());
        }
        return "";
      } catch (AssertionError | ReflectiveOperationException e) {
        String verdict = String.valueOf(e instanceof InvocationTargetException ? e.getCause() : e);
        LoggerFactory.getLogger(BugsLeft.class).warn("{}, seed {}: {}", bug, seed, verdict);
        return verdict;
      }
    }
  }

  private static Map<String, Long> play(long seed) {
    try (var cluster = new ViewCluster(seed, 3, BY_NUMBER)) {
      if (seed % 2 == 0) {
        cluster.bound("bytes of a view's write", 150).bound("rows that a page scans", 8);
        cluster.bound("rows of a view's sample", 8);
      }
      Load load = new Load(cluster.start());
      Storm storm = new Storm(cluster.site, scheduleOf(cluster, seed));
      storm.rage(0);
      cluster.pass(5);
      storm.rage(1);
      storm.heal();
      load.isOn = false;
      cluster.start();
      for (Machine machine : cluster.site.serving()) {
        assertThat(cluster.firstAnswer(machine, BY_NUMBER)).startsWith("k");
        assertThat(cluster.answer(load.search(machine, List.of(-2, -1, 0, 1, 2)))).isTrue();
      }
      return cluster.world.counters();
    }
  }

  private static Schedule scheduleOf(ViewCluster cluster, long seed) {
    RandomGenerator random = cluster.world.random("schedule");
    List<Schedule.Step> steps = new ArrayList<>();
    for (int round = 0; round < 2; round++) {
      List<Action> actions =
          new ArrayList<>(List.of(PartitionCall.SPLIT, PartitionCall.MERGE, PartitionCall.MERGE));
      random.ints(4, 0, FAULTS.size()).forEach(i -> actions.add(FAULTS.get(i)));
      for (Action action : actions) {
        Duration at = Duration.ofMillis(random.nextInt(16_000));
        Duration lasts = Duration.ofMillis(random.nextInt(100, 6_000));
        steps.add(new Schedule.Step(steps.size(), round, at, action, Trigger.NONE, lasts, 0));
      }
    }
    return new Schedule(seed, cluster.site.shape(), 2, steps);
  }

  /** The clients, with the model that judges their searches. */
  private static final class Load {
    private final ViewCluster cluster;
    private final World world;
    private final RandomGenerator random;
    private final Map<String, Integer> sent = new HashMap<>();
    private final Map<String, Integer> acknowledged = new HashMap<>();
    boolean isOn = true;

    Load(ViewCluster cluster) {
      this.cluster = cluster;
      this.world = cluster.world;
      this.random = world.random("load");
      world.every(Duration.ofMillis(150), this::act);
    }

    private void act() {
      List<Machine> serving = cluster.site.serving();
      if (isOn && !serving.isEmpty()) {
        Machine at = serving.get(random.nextInt(serving.size()));
        if (random.nextInt(120) == 0) {
          var unused = cluster.send(at, any -> at.process().node().views().rebuild("numbers"));
        }
        write(at);
        world.after(random.nextLong(10_000_000), this::searchAnywhere);
      }
    }

    private void write(Machine at) {
      String key = KEYS.get(random.nextInt(KEYS.size()));
      int version = sent.merge(key, 1, Integer::sum);
      var unused =
          cluster
              .send(at, client -> client.propose(key + " version " + version))
              .thenAccept(
                  result -> {
                    if (result instanceof ProposalResult.Committed<String>) {
                      acknowledged.merge(key, version, Math::max);
                      world.after(0, this::searchAnywhere);
                    }
                  });
    }

    private void searchAnywhere() {
      List<Machine> serving = cluster.site.serving();
      if (!serving.isEmpty()) {
        int lowest = random.nextInt(-2, 2);
        var numbers = IntStream.rangeClosed(lowest, random.nextInt(lowest, 3)).boxed().toList();
        var unused = search(serving.get(random.nextInt(serving.size())), numbers);
      }
    }

    CompletableFuture<Boolean> search(Machine at, List<Integer> numbers) {
      Map<String, Integer> before = Map.copyOf(acknowledged);
      Search search = Search.all().from(numbers.getFirst()).before(numbers.getLast() + 1);
      return cluster
          .send(at, client -> client.find(BY_NUMBER, search.limit(1_000)))
          .handle(
              (result, failure) -> {
                if (failure != null) {
                  world.fail(JUDGE, "a search fails with " + failure);
                } else if (result instanceof Rejection no) {
                  world.count("search " + no.cause());
                } else {
                  world.count("search answered");
                  judge(result.resultOrThrow(), numbers, before);
                }
                return result instanceof ReadResult.Answered<?>;
              });
    }

    private void judge(ViewPage<String> page, List<Integer> numbers, Map<String, Integer> before) {
      Map<String, List<String>> found = new TreeMap<>();
      for (ViewPage.Found<String> row : page.rows()) {
        found.computeIfAbsent(row.key() + row.name(), any -> new ArrayList<>()).add(row.value());
      }
      for (String key : KEYS) {
        for (String name : ViewCluster.NAMES) {
          List<String> copies = found.getOrDefault(key + name, List.of());
          int oldest = before.getOrDefault(key, 0);
          if (IntStream.rangeClosed(oldest, sent.getOrDefault(key, 0))
              .mapToObj(version -> ViewCluster.rowsOf(key, version).getOrDefault(name, ""))
              .noneMatch(value -> copiesOf(value, numbers).equals(copies))) {
            world.fail(
                JUDGE,
                "a search for %s gives %s for %s of %s, whose version %s was acknowledged before"
                    .formatted(numbers, copies, name, key, oldest));
          }
        }
      }
    }

    private static List<String> copiesOf(String value, List<Integer> numbers) {
      return ViewCluster.numbersOf(value).stream()
          .filter(numbers::contains)
          .map(n -> value)
          .toList();
    }
  }
}

package org.raftactors.cluster.nodesim.clients;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.internal.operations.partitions.ClusterData;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.testkit.linearizability.History;
import org.raftactors.testkit.linearizability.LinearizabilityChecker;
import org.raftactors.testkit.linearizability.SequentialModel;
import org.raftactors.testkit.linearizability.Verdict;

/**
 * Puts and gets the data of the cluster during the storms, and judges that each key is a
 * linearizable register. Every put makes a new map, so only a third of the runs have these calls.
 */
public final class ClusterTexts {

  /** A put of a value, or a get if the value is null. The key begins with the cluster's id. */
  private record Request(String key, @Nullable String value) {}

  private static final SequentialModel<String, Request, String> REGISTER =
      new SequentialModel<>() {
        @Override
        public Object partition(Request request) {
          return request.key;
        }

        @Override
        public String initial() {
          return "";
        }

        @Override
        public @Nullable String step(String value, Request request, @Nullable String result) {
          String next = request.value == null ? value : request.value;
          return result == null || result.equals(next) ? next : null;
        }

        @Override
        public boolean onlyObserves(Request request, @Nullable String result) {
          return request.value == null;
        }
      };

  private final Site site;
  private final World world;
  private final RandomGenerator random;
  private final History<Request, String> history = new History<>();
  private boolean waitsForLoad;
  private boolean loading;
  private long calls;

  public ClusterTexts(Site site) {
    this.site = site;
    this.world = site.world();
    this.random = world.random("cluster data");
    this.waitsForLoad = random.nextInt(3) == 0;
  }

  public void load(boolean on) {
    loading = on;
    if (on && waitsForLoad) {
      waitsForLoad = false;
      next();
    }
  }

  private void next() {
    world.after(Duration.ofMillis(random.nextInt(6_000)), this::next);
    List<Machine> serving = site.serving();
    if (loading && !serving.isEmpty()) {
      put(serving.get(random.nextInt(serving.size())).process(), "text " + random.nextInt(2));
    }
  }

  /** All nodes read right after an accepted put, so that a node which lags is among them. */
  private void put(NodeProcess at, String name) {
    Request request = new Request(at.clusterId() + " " + name, "value " + calls);
    var call = history.invoke(calls++, world.now(), request);
    var unused =
        send(at, data -> data.put(request.key, request.value))
            .thenAccept(
                answer -> {
                  world.count("put of cluster data " + answer.getClass().getSimpleName());
                  if (answer instanceof ClusterChange.Accepted) {
                    call.complete(world.now(), request.value);
                    site.serving().forEach(each -> get(each.process(), name));
                  } else if (answer instanceof ClusterChange.Refused) {
                    call.fail();
                  }
                });
  }

  private void get(NodeProcess at, String name) {
    Request request = new Request(at.clusterId() + " " + name, null);
    var call = history.invoke(calls++, world.now(), request);
    var unused =
        send(at, data -> data.get(request.key))
            .thenAccept(
                value -> {
                  world.count("cluster data read");
                  call.complete(world.now(), value.orElse(""));
                });
  }

  private static <T> CompletableFuture<T> send(
      NodeProcess at, Function<ClusterData, CompletionStage<T>> request) {
    return CompletableFuture.supplyAsync(
            () -> request.apply(at.node().cluster().data()), at.process())
        .thenCompose(stage -> stage);
  }

  public void check() {
    Verdict verdict = LinearizabilityChecker.check(REGISTER, history.operations());
    if (!verdict.passed()) {
      world.fail("linearizability", "the data of the cluster: " + verdict);
    }
  }
}

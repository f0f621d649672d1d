package org.raftactors.cluster.nodesim.judges;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;

/**
 * Compares the answers to the operator with the maps that the system partition has gone through. A
 * change that was reported as done must be in a map between the call and its answer. A change that
 * was refused must never happen, unless another call has asked for it, too. A split that was
 * cancelled too late goes on, so its cancellation has not happened.
 */
final class Changes {

  private static final String JUDGE = "changes";

  /** A node takes the changed map in before it answers, unless the request's time is over. */
  private static final Duration IN_TIME = Duration.ofSeconds(20);

  private static final Duration LONGEST_CALL = Duration.ofSeconds(30);

  private static final class Call {
    final Request request;
    final NodeProcess at;
    final long sentAt;

    /** The version of a map that was decided before the call. */
    long first = 1;

    /** A command names the version that it was made for, and the node had no later version. */
    long last = Long.MAX_VALUE;

    @Nullable Object answer;

    /** The map at the answer shows that the call has come too late to have a lasting effect. */
    boolean isOvertaken;

    Call(Request request, NodeProcess at, long sentAt) {
      this.request = request;
      this.at = at;
      this.sentAt = sentAt;
    }

    boolean isRefused() {
      return answer instanceof ClusterChange.Refused || answer instanceof PartitionChange.Refused;
    }

    boolean couldChange(String cluster, ClusterMap map) {
      return at.state().clusterId().equals(cluster)
          && first <= map.version()
          && map.version() <= last;
    }

    @Override
    public String toString() {
      return "'%s' at %s was answered with %s".formatted(request.what(), at.process(), answer);
    }
  }

  private final Site site;
  private final World world;
  private final Map<String, NavigableMap<Long, ClusterMap>> maps = new HashMap<>();
  private final List<Call> calls = new ArrayList<>();

  /** Watches the calls at the machines that are added to a site from now on. */
  Changes(Site site) {
    this.site = site;
    this.world = site.world();
    site.onNewMachine(machine -> machine.onCall((what, answer) -> sent(machine, what, answer)));
  }

  private NavigableMap<Long, ClusterMap> mapsOf(String cluster) {
    return maps.computeIfAbsent(cluster, any -> new TreeMap<>());
  }

  /** Takes in a map that a node has applied. A version may be skipped by all nodes. */
  void applied(String cluster, ClusterMap map) {
    if (mapsOf(cluster).putIfAbsent(map.version(), map) == null) {
      calls.stream().filter(Call::isRefused).forEach(this::demandNoEffect);
    }
  }

  /** Runs the world until the running nodes have answered all recent calls. */
  void awaitAnswers() {
    while (hasOpenCalls()) {
      world.runFor(Duration.ofMillis(200));
    }
  }

  private boolean hasOpenCalls() {
    return calls.stream()
        .filter(call -> call.answer == null && world.now() - call.sentAt < LONGEST_CALL.toNanos())
        .anyMatch(call -> site.machines().stream().anyMatch(each -> each.process() == call.at));
  }

  private void sent(Machine machine, String what, CompletableFuture<?> answer) {
    Call call = new Call(new Request(what), machine.process(), world.now());
    NavigableMap<Long, ClusterMap> known = mapsOf(call.at.state().clusterId());
    call.first = known.isEmpty() ? 1 : known.lastKey();
    calls.add(call);
    var unused =
        answer.thenAccept(
            outcome -> {
              try {
                answered(call, outcome);
              } catch (RuntimeException e) {
                var unusedViolation = world.unexpected(e);
              }
            });
  }

  private void answered(Call call, Object answer) {
    call.answer = answer;
    call.last = call.at.state().map().version();
    call.isOvertaken = call.request.isOvertakenIn(call.at.state().map());
    if (call.isRefused()) {
      demandNoEffect(call);
    } else if (answer instanceof ClusterChange.Unknown
        || answer instanceof PartitionChange.Unknown) {
      world.count("change with an unknown outcome");
    } else if (world.now() - call.sentAt < IN_TIME.toNanos()) {
      // The listeners of a node hear of its map a moment after the map has changed.
      world.after(0, () -> demandTheEffect(call, answer));
    }
  }

  private void demandTheEffect(Call call, Object answer) {
    long last = Math.max(call.first, call.last);
    Collection<ClusterMap> between =
        mapsOf(call.at.state().clusterId()).subMap(call.first, true, last, true).values();
    if (between.stream().anyMatch(map -> call.request.isTrueIn(map, answer))) {
      world.count("change judged as done");
    } else if (between.size() == last - call.first + 1) {
      world.fail(
          JUDGE,
          "%s, but no map from version %d to %d has that change".formatted(call, call.first, last));
    }
  }

  private void demandNoEffect(Call refused) {
    String cluster = refused.at.state().clusterId();
    for (ClusterMap before : mapsOf(cluster).tailMap(refused.first).values()) {
      ClusterMap after = mapsOf(cluster).get(before.version() + 1);
      if (after != null
          && refused.couldChange(cluster, before)
          && refused.request.isMadeBy(before, after)
          && !refused.isOvertaken
          && !mayBeARepair(refused.request)
          && calls.stream()
              .filter(other -> other.couldChange(cluster, before))
              .noneMatch(other -> mayHaveCaused(other, refused, before, after))) {
        world.fail(JUDGE, refused + ", but the map " + after.version() + " has that change");
      }
    }
  }

  /** {@code ClusterPartitions.merge}: even a refused merge may raise the survivor's factor. */
  private static boolean mayHaveCaused(
      Call other, Call refused, ClusterMap before, ClusterMap after) {
    return (!other.isRefused() && other.request.isMadeBy(before, after))
        || (other.request.verb().equals("merge") && refused.request.verb().equals("replicate"));
  }

  /** The cluster moves the replicas of a node in trouble by itself, perhaps to the same target. */
  private boolean mayBeARepair(Request request) {
    return request.verb().equals("move") && !new Troubles(site).areAllWell();
  }
}

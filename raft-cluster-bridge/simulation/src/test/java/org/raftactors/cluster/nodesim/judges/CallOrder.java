package org.raftactors.cluster.nodesim.judges;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.process.World;

/**
 * Judges that the commands of one caller are applied in the order of their calls.
 *
 * <p>The commands of a session must be applied in the order of their calls for each key, and plain
 * proposals for each partition. A plain proposal may be overtaken only by a proposal whose outcome
 * the caller already has, as after a retried rejection, or across a split or merge that it has
 * waited a second for. Two keys also have no order in the first second after a merge has joined
 * them.
 */
public final class CallOrder {

  public static final String JUDGE = "order";

  /** The default of {@code suspect-after}, on the fastest clock that a schedule has. */
  private static final long SUSPECT_AFTER = 950_000_000;

  /** The same on the slowest clock, with a tick of the scheduler. */
  private static final long LONGEST_HOLD = 1_100_000_000;

  /** What the manual promises for the commands that go one way. */
  public enum Promise {
    /**
     * RaftClient, "Order": the commands for one partition keep their order, unless the earlier
     * command was rejected or has an unknown outcome. A caller does not see the rejections that its
     * client retries. But the client retries only when all commands in flight have their outcomes,
     * so the caller then has the outcome of the later command before the earlier is applied.
     */
    PLAIN,
    /** RaftSession: a command is never applied after a later command for its key. */
    SESSION,
    /**
     * plain-actors.md: a command is sent only after all earlier commands for its key are applied.
     */
    FLOW
  }

  private record Way(Promise promise, Object sender) {}

  /** The partition of a key, as a caller knows it at its call. */
  private record Home(@Nullable PartitionId partition, long generation) {
    static final Home UNKNOWN = new Home(null, -1);

    static Home of(String key, List<ClusterPartition> known) {
      return known.stream()
          .filter(partition -> SecondLedger.holds(partition, key))
          .map(partition -> new Home(partition.id(), partition.generation()))
          .findFirst()
          .orElse(UNKNOWN);
    }
  }

  /** One command, from its call to its outcome. */
  public final class Call {
    private final Promise promise;
    private final List<Call> all;
    private final int place;
    private final String key;
    private final String entry;
    private final List<ClusterPartition> known;
    private final Home home;
    private final long calledAt = world.now();
    private boolean isAnswered;
    private boolean isApplied;
    private boolean isAppliedAtHome;
    private @Nullable Call overtaker;

    private Call(Way way, String key, String entry, List<ClusterPartition> known) {
      this.promise = way.promise;
      this.all = ways.computeIfAbsent(way, any -> new ArrayList<>());
      this.place = all.size();
      this.key = key;
      this.entry = entry;
      this.known = known;
      this.home = Home.of(key, known);
      all.add(this);
      unapplied.put(entry, this);
    }

    private void applied(long generation) {
      isApplied = true;
      isAppliedAtHome = generation == home.generation;
      if (promise == Promise.FLOW) {
        demandNoGap();
        return;
      }
      for (Call later : all.subList(place + 1, all.size())) {
        if (later.key.equals(key) || hasOnePartitionWith(later)) {
          compareWith(later);
        }
      }
    }

    private void demandNoGap() {
      all.subList(0, place).stream()
          .filter(earlier -> earlier.key.equals(key) && !earlier.isApplied)
          .forEach(earlier -> earlier.fail(this));
    }

    private boolean hasOnePartitionWith(Call other) {
      return isAppliedAtHome && other.isAppliedAtHome && home.equals(other.home);
    }

    private void compareWith(Call later) {
      if (!later.isApplied) {
        world.count("order: " + promise + " calls overlap");
      } else if (promise == Promise.SESSION) {
        fail(later);
      } else if (later.isAnswered) {
        world.count("order: plain call overtaken");
      } else if (hasJustMet(later)) {
        world.count("excused: order of two keys just after their merge");
      } else if (isAppliedAtHome || world.now() - calledAt < SUSPECT_AFTER) {
        overtaker = later; // RaftClient, "Splits and merges", allows the other case.
      }
    }

    /** RaftClient, "Splits and merges": the commands may still wait for two former owners. */
    private boolean hasJustMet(Call later) {
      int first = place;
      while (first > 0 && Home.of(key, all.get(first - 1).known).equals(home)) {
        first--;
      }
      if (first == 0 || later.calledAt - all.get(first).calledAt > LONGEST_HOLD) {
        return false;
      }
      PartitionId own = Home.of(key, all.get(first - 1).known).partition;
      PartitionId other = Home.of(later.key, all.get(first - 1).known).partition;
      return own != null && other != null && !own.equals(other);
    }

    /** Takes the outcome, in the task in which the client gives it. */
    public void ended(@Nullable ProposalResult<?> outcome) {
      isAnswered = true;
      if (overtaker != null && outcome instanceof ProposalResult.Committed<?>) {
        fail(overtaker);
      }
    }

    private void fail(Call later) {
      world.fail(JUDGE, "of one " + promise + " caller, " + later + " has overtaken " + this);
    }

    @Override
    public String toString() {
      return "%s for %s (called at %d ms%s)"
          .formatted(entry, key, calledAt / 1_000_000, home.partition == null ? "" : ", " + home);
    }
  }

  private final World world;
  private final Map<Way, List<Call>> ways = new HashMap<>();
  private final Map<String, Call> unapplied = new HashMap<>();

  CallOrder(World world) {
    this.world = world;
  }

  /** Notes a plain proposal, in the task that hands it to the client. */
  public Call proposed(Caller at, String key, String entry) {
    return new Call(new Way(Promise.PLAIN, at.client(key)), key, entry, at.partitions());
  }

  /** Notes the next command of a session or a flow, which the sender identifies. */
  public void called(Promise promise, Object sender, String key, String entry) {
    var unused = new Call(new Way(promise, sender), key, entry, List.of());
  }

  /** Judges an entry that a flow hands to its client. */
  public void sentByAFlow(String entry) {
    Call call = unapplied.get(entry);
    if (call != null) {
      call.demandNoGap();
    }
  }

  /** Judges an entry that a state machine has applied, in a range generation of its key. */
  void applied(String entry, long generation) {
    Call call = unapplied.remove(entry);
    if (call != null) {
      call.applied(generation);
    }
  }
}

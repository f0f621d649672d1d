package org.raftactors.cluster.nodesim.operator;

import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;

/** The operator's changes of the nodes. */
public enum NodeCall implements Action {
  JOIN(calls -> join(calls, null)),
  REPLACE(NodeCall::replace),
  /** A node joins, and then another node leaves. */
  EXCHANGE(NodeCall::exchange),
  /** Two nodes join, and then each partition gets three voters. */
  GROW(NodeCall::grow),
  LEAVE(NodeCall::leave),
  STAY(NodeCall::stay),
  DRAIN(NodeCall::drain),
  REPLICATE(NodeCall::replicate);

  private static final int MOST_MACHINES = 8;
  private static final Duration UNTIL_JOINED = Duration.ofSeconds(3);

  @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
  private final Predicate<Calls> call;

  NodeCall(Predicate<Calls> call) {
    this.call = call;
  }

  @Override
  public boolean perform(Occasion occasion) {
    return Calls.of(occasion).filter(call).isPresent();
  }

  private static boolean join(Calls calls, @Nullable Machine replaced) {
    Site site = calls.on().site();
    if (site.machines().size() >= MOST_MACHINES || site.serving().isEmpty()) {
      return false;
    }
    join(site, replaced);
    return true;
  }

  /** Starts a new machine that joins the cluster, in place of another machine if one is given. */
  public static Machine join(Site site, @Nullable Machine replaced) {
    List<String> known =
        site.machines().stream()
            .filter(each -> !site.marks(each).contains(Mark.LENDS_ITS_ADDRESS))
            .map(Machine::rosterEntry)
            .toList();
    Machine machine = site.addMachine();
    machine.settings().put("raft-actors.node.join", true);
    machine.settings().put("raft-actors.node.initial-nodes", known);
    site.marks(machine).add(Mark.JOINER);
    if (replaced != null) {
      machine.settings().put("raft-actors.node.replaces", replaced.nodeId());
      site.marks(replaced).add(Mark.DISMISSED);
    }
    site.world()
        .trace()
        .add("operator", machine + " joins" + (replaced == null ? "" : " in place of " + replaced));
    machine.start();
    return machine;
  }

  private static boolean exchange(Calls calls) {
    calls.later(UNTIL_JOINED, NodeCall::leave);
    return join(calls, null);
  }

  private static boolean grow(Calls calls) {
    calls.later(UNTIL_JOINED, next -> replicate(next, 3, any -> true));
    boolean hasGrown = join(calls, null);
    return join(calls, null) || hasGrown;
  }

  /** Replaces a node that is down and may come back, or by mistake a node that runs. */
  private static boolean replace(Calls calls) {
    List<Machine> machines = calls.on().site().machines();
    List<Machine> down = machines.stream().filter(each -> !each.isUp()).toList();
    if (calls.isCareless()) {
      return join(calls, calls.on().oneOf(machines));
    }
    return join(calls, down.isEmpty() ? null : calls.on().oneOf(down));
  }

  /** Lets any node leave: by force, after lowering the replication factor, or just so. */
  private static boolean leave(Calls calls) {
    Site site = calls.on().site();
    Machine machine = calls.on().oneOf(site.machines());
    NodeId node = new NodeId(machine.nodeId());
    int others = othersThatStay(site, machine);
    site.marks(machine).add(Mark.DISMISSED);
    Predicate<Calls> leave = next -> next.send("leave " + node, cluster -> cluster.leave(node));
    return switch (calls.on().random().nextInt(4)) {
      case 0 -> leave.test(calls);
      case 1 -> replicate(calls, others, leave);
      default ->
          calls.mayHaveVoters(others)
              ? calls.send("leaveAnyway " + node, cluster -> cluster.leaveAnyway(node))
              : leave.test(calls);
    };
  }

  private static int othersThatStay(Site site, Machine machine) {
    long others =
        site.machines().stream()
            .filter(each -> each != machine)
            .map(site::marks)
            .filter(marks -> !marks.contains(Mark.DISMISSED) && !marks.contains(Mark.JOINER))
            .count();
    return (int) Math.max(1, others);
  }

  private static boolean stay(Calls calls) {
    Site site = calls.on().site();
    NodeId node =
        calls.node(
            site.machines().stream()
                .filter(each -> site.marks(each).contains(Mark.DISMISSED))
                .map(each -> new NodeId(each.nodeId()))
                .toList());
    return calls.send("stay " + node, cluster -> cluster.stay(node));
  }

  private static boolean drain(Calls calls) {
    NodeId node = calls.node(calls.servingNodes());
    return calls.on().random().nextInt(3) > 0
        ? calls.send("drain " + node, cluster -> cluster.drain(node))
        : calls.send("undrain " + node, cluster -> cluster.undrain(node));
  }

  private static boolean replicate(Calls calls) {
    return replicate(calls, calls.on().oneOf(List.of(1, 2, 3, 3, 3, 5)), any -> true);
  }

  private static boolean replicate(Calls calls, int factor, Predicate<Calls> next) {
    return calls.mayHaveVoters(factor)
        && calls.send(
            "replicateAll " + factor + " times", cluster -> cluster.replicate(factor), next);
  }
}

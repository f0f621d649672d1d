package org.raftactors.cluster.nodesim.operator;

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
  LEAVE(NodeCall::leave),
  STAY(NodeCall::stay),
  DRAIN(NodeCall::drain),
  REPLICATE(NodeCall::replicate);

  private static final int MOST_MACHINES = 8;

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
    List<String> known = site.machines().stream().map(Machine::rosterEntry).toList();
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

  /** Replaces a node that is down and may come back, or by mistake a node that runs. */
  private static boolean replace(Calls calls) {
    List<Machine> machines = calls.on().site().machines();
    List<Machine> down = machines.stream().filter(each -> !each.isUp()).toList();
    if (calls.isCareless()) {
      return join(calls, calls.on().oneOf(machines));
    }
    return join(calls, down.isEmpty() ? null : calls.on().oneOf(down));
  }

  private static boolean leave(Calls calls) {
    Site site = calls.on().site();
    Machine machine = calls.on().oneOf(site.machines());
    NodeId node = new NodeId(machine.nodeId());
    long others =
        site.machines().stream()
            .filter(each -> each != machine)
            .map(site::marks)
            .filter(marks -> !marks.contains(Mark.DISMISSED) && !marks.contains(Mark.JOINER))
            .count();
    site.marks(machine).add(Mark.DISMISSED);
    boolean anyway =
        calls.on().random().nextBoolean() && calls.mayHaveVoters((int) Math.max(1, others));
    return anyway
        ? calls.send("leaveAnyway " + node, cluster -> cluster.leaveAnyway(node))
        : calls.send("leave " + node, cluster -> cluster.leave(node));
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
    int factor = calls.on().oneOf(List.of(1, 2, 3, 3, 3, 5));
    return calls.mayHaveVoters(factor)
        && calls.send("replicateAll " + factor + " times", cluster -> cluster.replicate(factor));
  }
}

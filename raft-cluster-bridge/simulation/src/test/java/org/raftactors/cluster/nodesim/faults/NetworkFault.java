package org.raftactors.cluster.nodesim.faults;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.network.Network.Port;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;

/** The faults of the network between a group of machines and some or all of the other machines. */
public enum NetworkFault implements Action {
  CUT,
  ONE_WAY_CUT,
  /** A cut between two machines, which both still reach the others. */
  PARTIAL_CUT,
  /** A cut of either remoting or the replication links. */
  PORT_CUT,
  LOSS,
  DELAY;

  private static final long LONGEST_DELAY = 3_000_000_000L;

  @Override
  public boolean perform(Occasion on) {
    Set<String> group = new TreeSet<>(Set.of(on.target().name()));
    Set<String> others = new TreeSet<>();
    for (Machine machine : on.site().machines()) {
      if (machine != on.target()) {
        (this != PARTIAL_CUT && on.random().nextInt(4) == 0 ? group : others).add(machine.name());
      }
    }
    if (others.isEmpty()) {
      return false;
    }
    if (this == PARTIAL_CUT) {
      others = Set.of(on.oneOf(List.copyOf(others)));
    }
    List<Port> ports =
        this == PORT_CUT ? List.of(on.oneOf(List.of(Port.values()))) : List.of(Port.values());
    double loss = this == DELAY ? 0 : this == LOSS ? on.random().nextDouble(0.05, 0.6) : 1;
    long delay = this == DELAY ? on.random().nextLong(LONGEST_DELAY) : 0;
    var outward = new Network.Fault(group, others, Set.copyOf(ports), loss, delay);
    var inward = new Network.Fault(others, group, Set.copyOf(ports), loss, delay);
    List<Network.Fault> faults =
        this == ONE_WAY_CUT
            ? List.of(on.oneOf(List.of(outward, inward)))
            : List.of(outward, inward);
    String what =
        this + " of " + ports + " from " + faults.get(0).from() + " to " + faults.get(0).to();
    Network network = on.site().network();
    on.say(what);
    faults.forEach(network::add);
    on.endsWith("end of " + what, () -> faults.forEach(network::remove));
    return true;
  }
}

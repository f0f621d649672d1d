package org.raftactors.cluster.nodesim.resources;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.raftactors.cluster.nodesim.network.Cable;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.network.Network.Port;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;

/** The faults of the bandwidth. */
public enum LineFault implements Action {
  /** The connections to a machine, from it, or both, carry too little for their load. */
  NARROW_LINE;

  @Override
  public boolean perform(Occasion on) {
    boolean isHeavy = on.site().shape().settings().containsKey(HeavySchedules.SETTING);
    int direction = on.random().nextInt(3);
    narrow(on, on.target().name(), isHeavy ? 32 << 10 : 4 << 10, direction != 0, direction != 1);
    if (on.site().network().usesTcp()) {
      shareACable(on);
    }
    return true;
  }

  /** Lets all connections between the target and the other machines share 1 Mbit/s. */
  private static void shareACable(Occasion on) {
    Network network = on.site().network();
    Set<String> one = Set.of(on.target().name());
    Set<String> others = new TreeSet<>();
    on.site().machines().forEach(each -> others.add(each.name()));
    others.removeAll(one);
    List<Cable> cables = List.of(network.narrow(others, one), network.narrow(one, others));
    on.endsWith(
        "end of the narrow link of " + on.target(),
        () -> cables.forEach(cable -> network.remove(cable.fault())));
  }

  /** Narrows the connections of a machine or a client, to some multiple of a least bandwidth. */
  static void narrow(Occasion on, String machine, int least, boolean inward, boolean outward) {
    Network network = on.site().network();
    Set<String> one = Set.of(machine);
    Set<String> others = new TreeSet<>();
    on.site().machines().forEach(each -> others.add(each.name()));
    others.remove(machine);
    int rate = SmallSteps.small(on.random(), least, 8 * least);
    Set<Port> ports = Set.of(Port.values());
    var in = new Network.Fault(others, one, ports, 0, 0, rate);
    var out = new Network.Fault(one, others, ports, 0, 0, rate);
    List<Network.Fault> faults = inward && outward ? List.of(in, out) : List.of(inward ? in : out);
    String way = inward && outward ? "to and from " : inward ? "to " : "from ";
    String what = "a line of " + rate + " bytes per second " + way + machine;
    on.say(what);
    faults.forEach(network::add);
    on.endsWith("end of " + what, () -> faults.forEach(network::remove));
  }
}

package org.raftactors.cluster.nodesim.schedule;

import java.util.ArrayList;
import java.util.List;
import org.raftactors.cluster.nodesim.machine.Machine;

/** The faults that have not ended, so that an operator can repair a machine before their time. */
public final class OpenFaults {

  private record Ending(String what, Runnable end) {}

  private final List<Ending> endings = new ArrayList<>();

  public static OpenFaults of(Site site) {
    if (site.part(OpenFaults.class) == null) {
      site.addPart(OpenFaults.class, new OpenFaults());
    }
    return site.part(OpenFaults.class);
  }

  /** Notes a fault, and returns the code that ends it unless it has been repaired. */
  Runnable add(String what, Runnable end) {
    Ending ending = new Ending(what, end);
    endings.add(ending);
    return () -> end(ending);
  }

  /** Tells whether a fault of a machine or of its network can be ended. */
  public boolean concern(Machine machine) {
    return !of(machine).isEmpty();
  }

  /** Ends all faults of a machine and of its network. */
  public void repair(Machine machine) {
    of(machine).forEach(this::end);
  }

  /** The description of a fault's end names the machines that the fault has hit. */
  private List<Ending> of(Machine machine) {
    return endings.stream()
        .filter(each -> List.of(each.what.split("\\W", -1)).contains(machine.name()))
        .toList();
  }

  private void end(Ending ending) {
    if (endings.remove(ending)) {
      ending.end.run();
    }
  }
}

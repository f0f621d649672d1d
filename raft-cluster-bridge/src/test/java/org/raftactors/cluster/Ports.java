package org.raftactors.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.raftactors.testkit.ports.FreePorts;

/** Makes rosters with reserved ports of the loopback interface. */
public final class Ports {
  private Ports() {}

  /** Node ids with free ports. */
  public static List<String> roster(String... ids) {
    return Stream.of(ids)
        .map(id -> id + "@127.0.0.1:" + FreePorts.one())
        .collect(Collectors.toCollection(ArrayList::new));
  }
}

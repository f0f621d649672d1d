package org.raftactors.cluster.nodesim.network;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.raftactors.internal.support.process.RemotingSockets;

/** Shows the product the sockets of one process. The model has one socket for each address. */
final class SimulatedSockets implements RemotingSockets {

  private final Endpoint endpoint;

  SimulatedSockets(Endpoint endpoint) {
    this.endpoint = endpoint;
  }

  @Override
  public boolean areUsedBy(ClassicActorSystemProvider system) {
    return system.classicSystem().name().equals(endpoint.address().system());
  }

  @Override
  public Map<Address, List<Socket>> find(
      ClassicActorSystemProvider system, Set<Address> addresses) {
    Map<Address, List<Socket>> found = new HashMap<>();
    addresses.forEach(address -> found.put(address, endpoint.socketsTo(address)));
    return found;
  }

  @Override
  public void checkIncoming(ClassicActorSystemProvider system) {
    endpoint.network().world().count("incoming sockets get keepalive");
  }
}

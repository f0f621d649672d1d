package org.raftactors.cluster.nodesim.process;

import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Address;
import org.jspecify.annotations.Nullable;

/** The connection of a simulated actor system to the network, in place of Artery. */
public interface Remoting {

  /** Returns the address of the actor system. */
  Address address();

  /** Sends a message to an actor in whichever process has the address of the path. */
  void send(ActorPath recipient, Object message, @Nullable ActorRef sender);
}

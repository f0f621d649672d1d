package org.raftactors.internal.network.link;

import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** Gives the links of an actor system to its replicas and clients. */
public interface LinkFactory extends Function<ActorSystem<?>, ReplicaLinks> {

  /** A simulation can put its own factory into {@link ProcessEnvironment#shared} beforehand. */
  static LinkFactory of(ProcessEnvironment process) {
    return process.shared(LinkFactory.class, () -> LinksOfSystem::get);
  }
}

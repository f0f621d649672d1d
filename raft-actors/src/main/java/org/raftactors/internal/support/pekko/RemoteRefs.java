package org.raftactors.internal.support.pekko;

import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.internal.ActorRefImpl;

/** Tells references of other actor systems from local references, without reading their paths. */
public final class RemoteRefs {

  private RemoteRefs() {}

  /** The path would tell it too, but an ask registers itself when its path is first read. */
  public static boolean isRemote(ActorRef<?> ref) {
    return ref instanceof ActorRefImpl<?> known && !known.isLocal();
  }
}

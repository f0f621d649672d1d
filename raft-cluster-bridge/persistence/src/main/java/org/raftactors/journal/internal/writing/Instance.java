package org.raftactors.journal.internal.writing;

import java.util.Map;
import java.util.WeakHashMap;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorContext;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.raftactors.journal.StaleWriterException;

/**
 * How far one persistent actor has recovered or written, by which its deletions are fenced. Pekko's
 * deletions do not say that, so the plugins recognize the actor as the sender of its calls. A tool
 * that deletes without a recovery is never fenced. Thread-safe; nothing is durable.
 */
public final class Instance {

  /** The instances of an actor system. Each is forgotten with the reference of its actor. */
  private record All(Map<ActorRef, Instance> byActor) implements Extension {
    static final AbstractExtensionId<All> ID =
        new AbstractExtensionId<>() {
          @Override
          public All createExtension(ExtendedActorSystem system) {
            return new All(new WeakHashMap<>());
          }
        };
  }

  private final String id;
  private volatile long highest = -1;

  public Instance(String id) {
    this.id = id;
  }

  /** Gives the instance that has sent the message which a plugin is handling. */
  public static Instance ofSender(ActorContext plugin, String id) {
    if (plugin.sender().equals(plugin.system().deadLetters())) {
      return new Instance(id);
    }
    Map<ActorRef, Instance> all = All.ID.get(plugin.system()).byActor;
    synchronized (all) {
      Instance known = all.computeIfAbsent(plugin.sender(), actor -> new Instance(id));
      return known.id.equals(id) ? known : new Instance(id);
    }
  }

  public synchronized void reached(long number) {
    highest = Math.max(highest, number);
  }

  boolean hasRecovered() {
    return highest >= 0;
  }

  /** Refuses a deletion if the journal has an event that this instance has missed. */
  void mayDelete(long stored) {
    if (hasRecovered() && stored > highest) {
      throw StaleWriterException.ofDeletion(id, highest, stored);
    }
  }
}

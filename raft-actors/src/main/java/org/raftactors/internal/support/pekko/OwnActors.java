package org.raftactors.internal.support.pekko;

import java.util.concurrent.CompletionException;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.Deploy;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.MailboxSelector;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.dispatch.Dispatchers;
import scala.concurrent.ExecutionContextExecutor;

/**
 * The mailbox and the threads of the library's actors, {@linkplain OwnStreams streams} and
 * callbacks. Pekko's defaults belong to the application, which may bound the mailboxes and block
 * the threads. {@code OwnDefaultsTest} fails if the library uses such a default.
 *
 * <p>The library treats Pekko's other settings as follows.
 *
 * <ul>
 *   <li>Its actors need no permit to recover ({@link OwnPermits}), and its local messages are not
 *       serialized for a check ({@link LocalMessages}).
 *   <li>Its dispatchers set what they would inherit from the default dispatcher. Its plugins set
 *       their circuit breakers, replay filters, recovery timeouts and {@code snapshot-is-optional}.
 *       A node refuses the settings of remoting and the cluster that it cannot work with.
 *   <li>Pekko itself does not start with a bounded default mailbox for classic actors.
 *   <li>The capacities of stashes do no harm, because a replica has one write in flight, and the
 *       transfer of a snapshot repeats what is lost. The strategies of the guardians do no harm,
 *       because typed actors stop by themselves. A coarse scheduler only delays timers, since no
 *       clock is derived from its ticks. The buffer sizes of streams change only their speed.
 *   <li>Pekko's own actors and streams keep the application's settings. So do the application's
 *       {@code LeaderWork}, the streams that it runs, and the routes of the admin server.
 *   <li>Remoting looks up hosts on the dispatcher for blocking I/O. Without a node, it accepts a
 *       new connection only when the default dispatcher has a free thread.
 *   <li>An application can still name our actors in {@code pekko.actor.deployment}, also with a
 *       wildcard, or make Pekko's internal dispatcher an alias of a dispatcher that it blocks.
 * </ul>
 */
public final class OwnActors {

  /** The path of the mailbox, by which an actor is known as the library's. */
  private static final String MAILBOX = "raft-actors.mailbox";

  static final String DISPATCHER = "raft-actors.dispatcher";

  /** For an actor below {@code /system}. */
  public static final Props PROPS = on(DISPATCHER);

  /** For an actor that shares the dispatcher of its parent. */
  public static final Props CHILD =
      MailboxSelector.fromConfig(MAILBOX).withDispatcherSameAsParent();

  private OwnActors() {}

  /** Returns the properties of an actor on the dispatcher with this path. */
  public static Props on(String dispatcher) {
    return MailboxSelector.fromConfig(MAILBOX).withDispatcherFromConfig(dispatcher);
  }

  /** Completes the properties of a classic actor. */
  public static org.apache.pekko.actor.Props classic(org.apache.pekko.actor.Props props) {
    return props.withDeploy(Deploy.local()).withDispatcher(DISPATCHER).withMailbox(MAILBOX);
  }

  /** Returns the threads for timers and callbacks, which must not block. */
  public static ExecutionContextExecutor executor(ClassicActorSystemProvider system) {
    return system.classicSystem().dispatchers().lookup(DISPATCHER);
  }

  /** Returns the threads that complete the requests of clients, and so run their callbacks. */
  public static ExecutionContextExecutor ofClients(ClassicActorSystemProvider system) {
    return system.classicSystem().dispatchers().lookup("raft-actors.client-dispatcher");
  }

  /** Returns the threads for short calls that block, such as the lookup of a host name. */
  public static ExecutionContextExecutor blocking(ClassicActorSystemProvider system) {
    return system.classicSystem().dispatchers().lookup("raft-actors.blocking-dispatcher");
  }

  /** Tells whether a local actor that has not stopped is one of the library's. */
  public static boolean isOwn(org.apache.pekko.actor.ActorRef actor) {
    return actor instanceof ActorRefWithCell local
        && local.underlying().props().mailbox().equals(MAILBOX);
  }

  /**
   * Runs a behavior in a child of the actor that the application spawns. That actor forwards all
   * messages, and ends as the child ends. The child shares its dispatcher, unless that is the
   * default dispatcher.
   */
  public static <T> Behavior<T> inChild(Class<T> messages, Behavior<T> behavior) {
    return Behaviors.setup(
        context -> {
          String dispatcher = Adapter.toClassic(context).props().dispatcher();
          boolean isDefault = dispatcher.equals(Dispatchers.DefaultDispatcherId());
          ActorRef<T> child = context.spawn(behavior, "raft", isDefault ? PROPS : CHILD);
          context.watch(child);
          return Behaviors.receive(messages)
              .onAnyMessage(
                  message -> {
                    child.tell(message);
                    return Behaviors.same();
                  })
              .onSignal(Terminated.class, OwnActors::endAsChild)
              .build();
        });
  }

  private static <T> Behavior<T> endAsChild(Terminated end) {
    if (end instanceof ChildFailed failed) {
      throw failed.getCause() instanceof RuntimeException cause
          ? cause
          : new CompletionException(failed.getCause());
    }
    return Behaviors.stopped();
  }
}

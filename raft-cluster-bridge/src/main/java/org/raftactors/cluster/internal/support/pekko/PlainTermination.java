package org.raftactors.cluster.internal.support.pekko;

import com.typesafe.config.Config;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionIdProvider;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.SystemGuardian;
import org.raftactors.internal.support.pekko.OwnActors;

/**
 * Keeps the process alive when its actor system terminates without a coordinated shutdown. Pekko
 * Cluster then starts that shutdown as if the member had been downed, for which the library's
 * include files end the process. Only the first reason counts, so this extension gives the true
 * reason before the cluster's actors stop. It also installs the {@link RemotingShutdownDeadline}.
 */
public final class PlainTermination extends AbstractExtensionId<PlainTermination>
    implements Extension, ExtensionIdProvider {

  private static final PlainTermination ID = new PlainTermination();
  private static final String EXIT_WHEN_DOWNED =
      "reason-overrides.\"org.apache.pekko.actor.CoordinatedShutdown$ClusterDowningReason$\".exit-jvm";

  /** Copied settings list the extension a second time, and Pekko starts it once for each id. */
  @Override
  public PlainTermination lookup() {
    return ID;
  }

  @Override
  public PlainTermination createExtension(ExtendedActorSystem system) {
    Config shutdown = system.settings().config().getConfig("pekko.coordinated-shutdown");
    if (system.settings().HasCluster()
        && system.settings().config().getBoolean("pekko.cluster.run-coordinated-shutdown-when-down")
        && !shutdown.getBoolean("exit-jvm")
        && shutdown.hasPath(EXIT_WHEN_DOWNED)
        && shutdown.getBoolean(EXIT_WHEN_DOWNED)
        && !system.isTerminating()) {
      ActorRef hook =
          system.systemActorOf(OwnActors.classic(Props.create(Hook.class)), "raft-termination");
      system.systemGuardian().tell(SystemGuardian.RegisterTerminationHook$.MODULE$, hook);
    }
    RemotingShutdownDeadline.installIfNeeded(system);
    return this;
  }

  /** Gets one message when the application's actors have stopped. Pekko then awaits its end. */
  static final class Hook extends AbstractActor {
    @Override
    public Receive createReceive() {
      return receiveBuilder().matchAny(terminating -> giveTheReason()).build();
    }

    private void giveTheReason() {
      CoordinatedShutdown shutdown = CoordinatedShutdown.get(getContext().getSystem());
      var unused = shutdown.runAll(CoordinatedShutdown.actorSystemTerminateReason());
      getContext().stop(getSelf());
    }
  }
}

package org.raftactors.internal.network.link;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.channels.UnresolvedAddressException;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.raftactors.internal.support.loop.Loops;
import org.raftactors.internal.support.memory.HeapUse;
import org.raftactors.internal.support.memory.MemoryPlan;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.security.NodeSecurity;
import org.raftactors.internal.support.security.NodeTls;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The links of an actor system, which end with it. */
public final class LinksOfSystem implements Extension {

  /** Makes the one of an actor system. */
  private static final class Id extends ExtensionId<LinksOfSystem> {
    @Override
    public LinksOfSystem createExtension(ActorSystem<?> system) {
      return new LinksOfSystem(create(system));
    }
  }

  private static final Logger logger = LoggerFactory.getLogger(LinksOfSystem.class);
  private static final Id ID = new Id();

  private final ReplicaLinks links;

  private LinksOfSystem(ReplicaLinks links) {
    this.links = links;
  }

  /**
   * The links of an actor system. The first call begins to listen.
   *
   * @param system any
   * @return always the same; none if it has no remoting, or its configuration wants none
   * @throws com.typesafe.config.ConfigException naming the key that is wrong
   */
  public static ReplicaLinks get(ActorSystem<?> system) {
    return ID.apply(system).links;
  }

  /**
   * Checks the settings of the links, without beginning to listen.
   *
   * @param config of an actor system with remoting
   * @throws com.typesafe.config.ConfigException naming the key that is wrong
   */
  public static void checkSettings(Config config) {
    LinkSettings.check(config);
  }

  private static ReplicaLinks create(ActorSystem<?> system) {
    Address own = ((ExtendedActorSystem) Adapter.toClassic(system)).provider().getDefaultAddress();
    if (own.host().isEmpty()) {
      return ReplicaLinks.NONE;
    }
    NodeSecurity.get(system).checkRemoting(own); // replicas use it whenever they have no link
    Config config = system.settings().config();
    LinkSettings settings = LinkSettings.of(config, own.host().get());
    if (!settings.enabled()) {
      return ReplicaLinks.NONE;
    }
    NodeTls tls = NodeSecurity.get(system).tls().orElse(null);
    if (tls == null) {
      NodeSecurity.get(system).checkPlainText("replication links", settings.bindHost());
    }
    Executor blocking = OwnActors.blocking(system);
    try {
      TcpLinks made =
          new TcpLinks(
              own.host().get(),
              settings,
              tls,
              blocking,
              MemoryPlan.share(system, HeapUse.LINK_FRAMES),
              () -> Loops.offeredToLinks(system.classicSystem().settings()));
      system.getWhenTerminated().thenRun(made::close);
      return made;
    } catch (IOException | UnresolvedAddressException e) {
      logger.error(
          "cannot listen on {}, port {} (raft-actors.replication-link.port): all messages"
              + " go by remoting, which is slower",
          settings.bindHost(),
          settings.port(),
          e);
      return ReplicaLinks.NONE;
    }
  }
}

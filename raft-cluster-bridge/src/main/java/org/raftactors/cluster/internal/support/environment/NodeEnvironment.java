package org.raftactors.cluster.internal.support.environment;

import java.util.function.Function;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.internal.support.formation.Membership;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * The parts of a node that a simulation replaces by models.
 *
 * <p>An actor system uses the instance in its {@code ActorSystemSetup}, or else the instance of its
 * process. Recovery and inspection begin without an actor system, so they always use the instance
 * of their process. A simulation supplies that through {@link ProcessEnvironment#shared}.
 */
public final class NodeEnvironment extends Setup {

  private static final NodeEnvironment REAL =
      new NodeEnvironment(new RealStores(), Membership::of, BackupStore::at);

  private final NodeStores stores;
  private final Function<ActorSystem<?>, Membership> membership;
  private final Function<String, BackupStore> archives;

  private NodeEnvironment(
      NodeStores stores,
      Function<ActorSystem<?>, Membership> membership,
      Function<String, BackupStore> archives) {
    this.archives = archives;
    this.stores = stores;
    this.membership = membership;
  }

  /**
   * Returns the environment in which nothing is replaced.
   *
   * @return the environment
   */
  public static NodeEnvironment real() {
    return REAL;
  }

  /**
   * Returns the environment of a typed or classic actor system.
   *
   * @param system a typed or classic actor system
   * @return the environment
   */
  public static NodeEnvironment of(ClassicActorSystemProvider system) {
    return system
        .classicSystem()
        .settings()
        .setup()
        .get(NodeEnvironment.class)
        .orElseGet(() -> of(ProcessEnvironment.of(system)));
  }

  /**
   * Returns the environment of a process.
   *
   * @param process the process
   * @return the environment
   */
  public static NodeEnvironment of(ProcessEnvironment process) {
    return process.shared(NodeEnvironment.class, NodeEnvironment::real);
  }

  /**
   * Returns a copy of this environment with other stores.
   *
   * @param replacement the stores to use
   * @return the copy
   */
  public NodeEnvironment withStores(NodeStores replacement) {
    return new NodeEnvironment(replacement, membership, archives);
  }

  /**
   * Returns the access to the store of the node.
   *
   * @return the stores
   */
  public NodeStores stores() {
    return stores;
  }

  /** Returns a copy of this environment with a model in place of Pekko Cluster. */
  public NodeEnvironment withMembership(Membership replacement) {
    return new NodeEnvironment(stores, system -> replacement, archives);
  }

  /** Returns a copy of this environment that finds the stores for backups in another way. */
  public NodeEnvironment withArchives(Function<String, BackupStore> replacement) {
    return new NodeEnvironment(stores, membership, replacement);
  }

  /** Returns the store at the location of the log archive, or of the periodic backups. */
  public BackupStore archive(String location) {
    return archives.apply(location);
  }

  /** Tells whether an actor system has Pekko Cluster, or a model of it. */
  public static boolean hasMembership(ActorSystem<?> system) {
    return system.classicSystem().settings().HasCluster()
        || !of(system).membership.equals(REAL.membership);
  }

  /** Returns the membership of an actor system in its Pekko cluster. */
  public static Membership membership(ActorSystem<?> system) {
    return of(system).membership.apply(system);
  }
}

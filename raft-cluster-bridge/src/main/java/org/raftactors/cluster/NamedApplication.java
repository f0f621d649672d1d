package org.raftactors.cluster;

import java.util.Objects;
import org.raftactors.cluster.internal.map.system.ApplicationPart;

/**
 * An application that runs beside the main application of a cluster, with codecs and partitions of
 * its own. Pass it to {@link RaftNode#start(RaftApplication, java.util.List)} on every node, and
 * send requests through {@link RaftNode#client(NamedApplication)}.
 *
 * <p>The cluster creates the partitions once all its nodes have been started with the application.
 * They move, sleep, and have sessions, streams and backups like other partitions. They are never
 * split or merged, so their number is fixed from then on.
 *
 * <p>The partitions are named {@code raft-actors.app/NAME/INDEX/COUNT}, and appear under these
 * names in the list of all partitions. Each can have its own replication factor. A client or a
 * stream of one application refuses the partition ids of another application. Neither the start of
 * a node nor its readiness waits for their creation. The check before a rolling restart covers them
 * like all other partitions.
 *
 * <p>A node that was started without an existing application does not run its replicas of that
 * application, but keeps their data. The node is ready, serves the other applications, and can have
 * clients of the missing application. It gets no new replicas of that application, and a move to it
 * is given up. After {@code raft-actors.node.repair-after}, its replicas move to other nodes that
 * run the application, if there are any. A node cannot finish leaving until such a node has taken
 * over its replicas. The node calls {@link org.raftactors.StateMachineFactory#discard} for the
 * replicas that have moved away when it is next started with the application.
 *
 * <p>All applications share the threads of the state machines, and the limits on concurrent starts,
 * snapshots and moves. A backup or a standby holds all applications, and a recovery keeps every
 * application that a survivor knows. The command {@code get} reads only the main application. To
 * inspect a named application, open its replica with {@link NodeData}, and pass the application's
 * codec and factory.
 *
 * <p>The cluster knows the application by its name alone. Immutable and thread-safe.
 *
 * <p>A client that is made from codecs alone addresses the main application, and is refused if
 * those codecs fit a named application. {@link RaftRemote#mainClient} then reaches the main
 * application. A node that is gone for good delays the creation of the partitions until it is
 * replaced.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
public final class NamedApplication<C, Q, R> {

  private final String name;
  private final int partitions;
  private final RaftApplication<C, Q, R> application;

  private NamedApplication(String name, int partitions, RaftApplication<C, Q, R> application) {
    this.name = name;
    this.partitions = partitions;
    this.application = application;
  }

  /**
   * Gives an application a name and partitions of its own.
   *
   * @param name 1 to 64 letters, digits, dots, dashes and underscores
   * @param partitions number of partitions to create, from 1 to 100; if the cluster has the
   *     application already, its number of partitions stays
   * @param application state machine and codecs
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @return the named application
   * @throws IllegalArgumentException if the name or the number breaks its rule
   */
  public static <C, Q, R> NamedApplication<C, Q, R> of(
      String name, int partitions, RaftApplication<C, Q, R> application) {
    ApplicationPart.problem(name, partitions)
        .ifPresent(
            problem -> {
              throw new IllegalArgumentException(problem);
            });
    if (name.equals(ApplicationPart.VIEWS)) {
      throw new IllegalArgumentException("name = \"" + name + "\": is reserved for views");
    }
    return new NamedApplication<>(
        name, partitions, Objects.requireNonNull(application, "application"));
  }

  /** {@return the name by which the cluster knows the application} */
  public String name() {
    return name;
  }

  /** {@return the number of partitions that the cluster is asked to create} */
  public int partitions() {
    return partitions;
  }

  /** {@return the state machine and the codecs} */
  public RaftApplication<C, Q, R> application() {
    return application;
  }

  /** {@return the name} */
  @Override
  public String toString() {
    return name;
  }
}

package org.raftactors.cluster;

import java.util.Objects;
import org.raftactors.cluster.system.ApplicationPart;

/**
 * An application that runs beside the main application of a cluster, with codecs and partitions of
 * its own. Pass it to {@link RaftNode#start(RaftApplication, java.util.List)} on every node, and
 * send requests through {@link RaftNode#client(NamedApplication)}.
 *
 * <p>The cluster creates the partitions once all its nodes have been started with the application.
 * They move, sleep, and have sessions, streams and backups like other partitions. They are never
 * split or merged, so their number is fixed from then on.
 *
 * <p>The cluster knows the application by its name alone. Immutable and thread-safe.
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

package org.raftactors.cluster.testkit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.state.RaftView;

/**
 * Collects the options of a {@link TestCluster}. Each call of {@link #start} starts a separate
 * cluster.
 */
public final class TestClusterBuilder {
  private final BiFunction<NodeId, ActorSystem<Void>, RaftApplication<?, ?, ?>> applications;
  private final Map<NodeId, Config> nodeSettings = new LinkedHashMap<>();
  private Config settings = ConfigFactory.empty();
  private BiFunction<NodeId, ActorSystem<Void>, List<? extends NamedApplication<?, ?, ?>>> named =
      (node, system) -> List.of();
  private List<RaftView<?>> views = List.of();
  private int nodes = 3;
  private Duration timeout = Duration.ofMinutes(1);
  private @Nullable Path directory;

  TestClusterBuilder(BiFunction<NodeId, ActorSystem<Void>, RaftApplication<?, ?, ?>> applications) {
    this.applications = applications;
  }

  /**
   * Sets the named applications that every node runs beside the main application. The default is
   * none. Their requests wait until the cluster has created their partitions.
   *
   * @param applications the named applications
   * @return this builder
   */
  public TestClusterBuilder named(NamedApplication<?, ?, ?>... applications) {
    List<NamedApplication<?, ?, ?>> all = List.of(applications);
    return namedPerNode(node -> all);
  }

  /**
   * Sets named applications that differ between nodes, or between the starts of a node.
   *
   * @param applications supplies the named applications at each start of a node
   * @return this builder
   */
  public TestClusterBuilder namedPerNode(
      Function<NodeId, ? extends List<? extends NamedApplication<?, ?, ?>>> applications) {
    Objects.requireNonNull(applications, "applications");
    named = (node, system) -> applications.apply(node);
    return this;
  }

  /**
   * Sets named applications that need the actor system of their node, as a state machine on disk
   * does for its state store.
   *
   * @param applications supplies the named applications at each start of a node
   * @return this builder
   */
  public TestClusterBuilder namedPerSystem(
      Function<ActorSystem<Void>, ? extends List<? extends NamedApplication<?, ?, ?>>>
          applications) {
    Objects.requireNonNull(applications, "applications");
    named = (node, system) -> applications.apply(system);
    return this;
  }

  /**
   * Starts every node with views.
   *
   * @param all the views of the main application
   * @return this builder
   */
  public TestClusterBuilder views(RaftView<?>... all) {
    views = List.of(all);
    return this;
  }

  /**
   * Sets the number of nodes. The default is 3.
   *
   * @param count at least 1
   * @return this builder
   */
  public TestClusterBuilder nodes(int count) {
    if (count < 1) {
      throw new IllegalArgumentException("nodes is " + count + ", but must be at least 1");
    }
    nodes = count;
    return this;
  }

  /**
   * Adds settings for all nodes. Later calls override earlier calls.
   *
   * @param hocon settings such as {@code raft-actors.node.partitions = 4}
   * @return this builder
   */
  public TestClusterBuilder settings(String hocon) {
    return settings(ConfigFactory.parseString(hocon));
  }

  /**
   * Adds settings for all nodes. Later calls override earlier calls. The cluster does not read
   * {@code application.conf}, and it always chooses node ids, addresses and store directories.
   *
   * @param config settings without the defaults, as {@link ConfigFactory#parseResources(String)}
   *     returns them
   * @return this builder
   */
  public TestClusterBuilder settings(Config config) {
    settings = config.withFallback(settings);
    return this;
  }

  /**
   * Adds settings for one node. They override the settings for all nodes.
   *
   * @param node the node, such as {@code new NodeId("n1")}
   * @param hocon the settings
   * @return this builder
   */
  public TestClusterBuilder settings(NodeId node, String hocon) {
    nodeSettings.merge(
        node, ConfigFactory.parseString(hocon), (earlier, later) -> later.withFallback(earlier));
    return this;
  }

  /**
   * Keeps the nodes' data in a new subdirectory of a directory, also after {@link
   * TestCluster#close}. By default, the cluster uses a temporary directory and deletes it.
   *
   * @param parent the directory, which is created if it is missing
   * @return this builder
   */
  public TestClusterBuilder directory(Path parent) {
    directory = parent.toAbsolutePath();
    return this;
  }

  /**
   * Sets the longest time that one method of the cluster waits. The default is one minute.
   *
   * @param longest a positive duration
   * @return this builder
   */
  public TestClusterBuilder timeout(Duration longest) {
    if (longest.isNegative() || longest.isZero()) {
      throw new IllegalArgumentException("timeout is " + longest + ", but must be positive");
    }
    timeout = longest;
    return this;
  }

  /**
   * Starts the nodes and waits until all are ready, and have formed their Pekko cluster. A failed
   * start leaves nothing running.
   *
   * @return the cluster, which the caller must close
   */
  public TestCluster start() {
    TestCluster cluster = new TestCluster(applications, named, views, timeout, directory);
    try {
      cluster.createNodes(nodes, settings, nodeSettings);
      cluster.nodes().forEach(cluster::start);
      cluster.awaitReady();
      cluster.waiting().untilPekkoClusterIsFormed();
      return cluster;
    } catch (RuntimeException | Error e) {
      try {
        cluster.close();
      } catch (RuntimeException | AssertionError also) {
        e.addSuppressed(also);
      }
      throw e;
    }
  }
}

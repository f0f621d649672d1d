package org.raftactors.cluster.internal.operations.recovery;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeStartException;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.internal.map.system.RestoreHold;
import org.raftactors.cluster.internal.operations.inspect.NodeFiles;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
import org.raftactors.cluster.internal.support.storage.StorageSettings;
import org.raftactors.internal.offline.recovery.EntrySpool;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.settings.SettingNames;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.RocksDbStores;
import org.raftactors.snapshot.LocalSnapshotStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the stopped survivors of a lost majority a cluster again. <b>Acknowledged writes may be
 * lost</b>; the plan says which.
 *
 * <ol>
 *   <li>{@link #collect} describes a survivor, on its machine.
 *   <li>{@link #plan} chooses the most up-to-date log of each partition, anywhere.
 *   <li>{@link #apply} gives that plan to a survivor. Then all start with their settings as before.
 * </ol>
 *
 * <p>The recovered cluster has a new id, and each partition begins as a copy of its chosen log,
 * with one voter. So nothing that a node of the old cluster sends reaches a replica, and such a
 * node stops for good when it hears a recovered one. An old majority that reaches none goes on as a
 * second cluster: only the operator can rule that out.
 *
 * <p>All methods block. Those on a node's data throw if the node runs. If root calls them, the
 * files that they write are given to the owner of the node's store.
 *
 * <p><b>Which log is kept.</b> Each partition keeps the log whose last entry has the highest term,
 * and among those the longest log. The logs of learners and of unfinished moves count too. The
 * recovered log begins at the newest snapshot, so readers find no entries before that. A state
 * machine's storage of its own is kept on the node whose log was chosen, and the other nodes call
 * the factory's {@code discard}. A {@code cluster-id} setting can stay, because a recovered node
 * also accepts its cluster's earlier ids.
 *
 * <p><b>Another attempt.</b> Until a node is started, you can collect new reports, make a new plan,
 * and apply it. If a survivor is lost before its partitions have further replicas, recover again.
 * The second recovery uses the old logs on the other survivors, unless a new replica has a more
 * recent log.
 *
 * <p><b>Nodes that come back.</b> A lost node that hears from a recovered node exits with code 78,
 * and does the same at every later start, but its data stays on disk. A survivor without the plan
 * stops in the same way, until the plan is applied to it. Recovered nodes answer lost nodes, but
 * never contact them first. So the old nodes miss the recovery if the survivors have new addresses,
 * or if the old nodes have replaced the survivors meanwhile. A survivor with a different plan is a
 * separate cluster. A recovered node logs an error for each node outside its cluster that it hears
 * from.
 */
public final class ClusterRecovery {

  private static final Logger LOG = LoggerFactory.getLogger(ClusterRecovery.class);

  private static final Config WITHOUT_NETWORK =
      ConfigFactory.parseString(
          """
          pekko.actor.provider = local
          pekko.loglevel = WARNING
          pekko.coordinated-shutdown.run-by-jvm-shutdown-hook = off
          """);

  /** With this setting, the actor system of the recovery would start a node of the journal. */
  private static final String START_OF_THE_JOURNAL =
      "raft-actors.persistence.replicated.start-with-actor-system";

  private final Path directory;
  private final Config config;
  private final Optional<Path> snapshots;
  private final Optional<Path> mark;

  private ClusterRecovery(Path directory, Config settings) {
    this.directory = directory.toAbsolutePath().normalize();
    Config given =
        WITHOUT_NETWORK
            .withFallback(
                ConfigFactory.load(settings)
                    .withOnlyPath("raft-actors")
                    .withoutPath(START_OF_THE_JOURNAL))
            .withFallback(RaftNode.defaults())
            .withFallback(ConfigFactory.defaultReference())
            .resolve();
    String store = StorageSettings.storePath(given);
    this.config =
        ConfigFactory.parseMap(
                Map.of(store + ".directory", this.directory.toString(), store + ".sync", true))
            .withFallback(given);
    this.snapshots = path(config, "raft-actors.partition.snapshot-directory");
    this.mark =
        path(
            config
                .getConfig(store)
                .withFallback(config.getConfig(RocksDbStores.DEFAULT_STORE_PATH)),
            "mark-directory");
    SettingNames.checkAndWarn(config);
    String kind = StorageSettings.partitionSettings(config).snapshots().store();
    if (!kind.equals(LocalSnapshotStore.Factory.class.getName())) {
      throw new IllegalArgumentException(
          "raft-actors.partition.snapshot-store = "
              + kind
              + ": a recovery reads snapshots in local files only");
    }
  }

  private Optional<Path> path(Config config, String key) {
    return Optional.of(config.getString(key))
        .filter(text -> !text.isBlank())
        .map(directory.getFileSystem()::getPath);
  }

  /**
   * Names a stopped node that has all of its data in one directory.
   *
   * @param directory of its store
   * @return the steps for that node
   */
  public static ClusterRecovery of(Path directory) {
    return of(directory, ConfigFactory.empty());
  }

  /**
   * Names a stopped node with settings of its own, such as another place for snapshots.
   *
   * @param directory of its store
   * @param settings its configuration, of which the section {@code raft-actors} counts
   * @return the steps for that node
   * @throws IllegalArgumentException naming a setting that is wrong
   */
  public static ClusterRecovery of(Path directory, Config settings) {
    return new ClusterRecovery(directory, settings);
  }

  /**
   * Reads and checks the node's logs and newest snapshots. Changes nothing.
   *
   * <p>It first syncs the node's files, so that a power cut cannot change them afterwards. If the
   * disk reports an error, copy the files to a working disk. A read-only file system is accepted.
   *
   * @return the report, which holds until the node runs again
   * @throws IOException if the node runs, or its store is missing or damaged as a whole
   */
  public SurvivorReport collect() throws IOException {
    try (NodeFiles files = open()) {
      UnsyncedFiles.sync(files); // The report must also hold after a power cut.
      return new SurvivorReport(new Survey(files).survivor());
    }
  }

  /**
   * Makes a plan, with a new id each time. Changes nothing.
   *
   * @param survivors a report of each node that goes on; all other members are declared lost
   * @param acceptedLosses partitions that may go on although they lose data for certain
   * @return the plan, to be read before it is applied
   * @throws RecoveryRefusedException if the reports are not of different nodes of one cluster
   */
  public static RecoveryPlan plan(List<SurvivorReport> survivors, Set<PartitionId> acceptedLosses)
      throws RecoveryRefusedException {
    RecoveryPlanner planner =
        new RecoveryPlanner(survivors.stream().map(SurvivorReport::contents).toList());
    String id =
        Plan.PREFIX
            + RestoreHold.digitsOfRecovered(
                ProcessEnvironment.ofCaller().secureRandom().nextLong());
    return new RecoveryPlan(planner.plan(planner.kind().endOf(id), acceptedLosses));
  }

  /**
   * Makes the checks of {@link #apply}, and changes nothing.
   *
   * @param plan the plan
   * @return false if it was applied here before
   * @throws IOException if it would be refused
   */
  public boolean check(RecoveryPlan plan) throws IOException {
    try (NodeFiles files = open()) {
      return PlanApplication.prepare(plan, files).isPresent();
    }
  }

  /**
   * Makes the node one of the recovered cluster. Deletes none of its logs, and needs room for a
   * copy of those that were chosen here. May be repeated at any time.
   *
   * <p>The copy needs room for the newest snapshots once, and for the entries after them twice.
   *
   * @param plan the same for all survivors
   * @return false if it was applied here before
   * @throws RecoveryRefusedException if the plan is not for this store as it is now, or a loss was
   *     not accepted
   * @throws IOException if the node runs, or something cannot be read or written
   */
  public boolean apply(RecoveryPlan plan) throws IOException {
    return apply(
        plan, step -> LOG.debug("{} in {}: the {} is durable", plan.id(), directory, step));
  }

  boolean apply(RecoveryPlan plan, Consumer<String> done) throws IOException {
    PlanApplication application;
    EntrySpool entries;
    try (NodeFiles files = open()) {
      application = PlanApplication.prepare(plan, files).orElse(null);
      if (application == null) {
        UnsyncedFiles.sync(files); // The earlier call may have been killed before its last sync.
        return false;
      }
      entries = EntrySpool.of(ProcessEnvironment.ofCaller(), directory, application.logs());
    }
    try (entries) {
      application.write(config, entries, done);
    } catch (RocksDbStoreException | NodeStartException | CompletionException e) {
      throw unwritten(e);
    } finally {
      restoreOwner();
    }
    return true;
  }

  /**
   * Makes the checks of {@link #clean}, and changes nothing.
   *
   * @return the number of logs that would be deleted
   * @throws IOException if it would be refused
   */
  public int checkClean() throws IOException {
    return oldLogs().count();
  }

  /**
   * Deletes the logs and snapshots that the node still has from before the recovery.
   *
   * <p>This includes damaged logs, so inspect them first if you need them.
   *
   * @return the number of logs
   * @throws RecoveryRefusedException while a partition that is to have several replicas has only
   *     one
   * @throws IOException if the node runs, or something cannot be read or deleted
   */
  public int clean() throws IOException {
    OldLogs old = oldLogs();
    try {
      old.delete(config);
    } catch (RocksDbStoreException | NodeStartException | CompletionException e) {
      throw unwritten(e);
    } finally {
      restoreOwner();
    }
    return old.count();
  }

  private void restoreOwner() {
    Path place = snapshots.orElse(new NodeDirectory(directory).snapshots());
    new NodeOwner(directory, place, mark.orElse(directory)).restore();
  }

  private OldLogs oldLogs() throws IOException {
    try (NodeFiles files = open()) {
      UnsyncedFiles.sync(files); // An interrupted cleaning may have deleted files without a sync.
      return new OldLogs(files);
    }
  }

  private NodeFiles open() throws IOException {
    return NodeFiles.open(directory, snapshots, mark);
  }

  private IOException unwritten(RuntimeException cause) {
    return new IOException(
        directory
            + " cannot be written; repeat this step once the cause is gone: "
            + cause.getMessage(),
        cause);
  }
}

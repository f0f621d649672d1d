package org.raftactors.cluster.internal.operations.recovery;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.internal.operations.inspect.NodeFiles;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.inspect.ReplicaData;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.ConfigurationFormat;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.core.reshape.AttachmentFormat;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.core.write.Written;
import org.raftactors.internal.offline.recovery.EntrySpool;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.persistence.rocksdb.RocksDbStores;

/** Things that happen to the directory of a stopped node. */
public final class StoppedNodes {

  private StoppedNodes() {}

  /** Applies a plan up to a step, and no further. */
  public static void crashAfter(String step, Path node, RecoveryPlan plan) {
    assertThatThrownBy(
            () ->
                ClusterRecovery.of(node)
                    .apply(
                        plan,
                        done -> {
                          if (done.equals(step)) {
                            throw new IllegalStateException("crash");
                          }
                        }))
        .hasMessage("crash");
  }

  /**
   * Ends a log as that of a leader that was cut off: with a joint configuration and commands, all
   * uncommitted.
   */
  public static void appendUncommitted(Path node, PartitionId partition, String command)
      throws IOException {
    DurableState state;
    String journal;
    try (NodeFiles files = NodeFiles.open(node)) {
      ReplicaData replica = files.replica(partition).orElseThrow();
      state = replica.log().state();
      journal =
          OfflineStore.spec(files.record().clusterId(), partition.value(), replica.id().value())
              .persistenceId();
    }
    Configuration joint =
        new Configuration(
            List.of(new ReplicaId(8), new ReplicaId(9)),
            List.of(),
            state.configurations().latest().voters(),
            9,
            Fence.INITIAL);
    LogPosition last = state.last();
    long millis = state.lastTimestampMillis();
    List<LogEntry> entries = new ArrayList<>();
    entries.add(
        new LogEntry(
            last.index() + 1,
            last.term(),
            millis,
            EntryKind.CONFIGURATION,
            Payload.of(ConfigurationFormat.writeEntry(joint))));
    for (int left = 50; left >= 0; left--) { // more than one event of the copy holds
      byte[] padded = (command + " ".repeat(1_000 * left)).getBytes(StandardCharsets.UTF_8);
      entries.add(
          new LogEntry(
              last.index() + entries.size() + 1,
              last.term(),
              millis,
              EntryKind.COMMAND,
              Payload.of(padded)));
    }
    try (OfflineStore store = new OfflineStore(config(node), 0)) {
      store.append(
          journal, new Written(state.hardState(), state.base(), last, entries, state.commitHint()));
    }
  }

  /** Ends a log with a split, seal or merge that its replica has not applied. */
  public static void appendReshaping(Path node, PartitionId partition, Attachment attachment)
      throws IOException {
    DurableState state;
    String journal;
    try (NodeFiles files = NodeFiles.open(node)) {
      ReplicaData replica = files.replica(partition).orElseThrow();
      state = replica.log().state();
      journal =
          OfflineStore.spec(files.record().clusterId(), partition.value(), replica.id().value())
              .persistenceId();
    }
    Configuration members = state.configurations().latest();
    Fence fence =
        new Fence(members.fence().generation() + 1, attachment instanceof Attachment.Seal);
    byte[] bytes =
        ConfigurationFormat.writeEntry(
            members.withFence(fence), AttachmentFormat.write(attachment));
    LogPosition last = state.last();
    LogEntry entry =
        new LogEntry(
            last.index() + 1,
            last.term(),
            state.lastTimestampMillis(),
            EntryKind.CONFIGURATION,
            Payload.of(bytes));
    try (OfflineStore store = new OfflineStore(config(node), 0)) {
      store.append(
          journal,
          new Written(state.hardState(), state.base(), last, List.of(entry), state.commitHint()));
    }
  }

  /** Applies a plan to a log that grows between the check and the writing. */
  public static void applyWhileItGrows(
      Path node, RecoveryPlan plan, PartitionId partition, String command) throws IOException {
    PlanApplication application;
    EntrySpool entries;
    try (NodeFiles files = NodeFiles.open(node)) {
      application = PlanApplication.prepare(plan, files).orElseThrow();
      entries = EntrySpool.of(ProcessEnvironment.real(), node, application.logs());
    }
    try (entries) {
      appendUncommitted(node, partition, command);
      application.write(config(node), entries, step -> {});
    }
  }

  private static Config config(Path node) {
    return ConfigFactory.load(
        ConfigFactory.parseMap(
                Map.of(
                    RocksDbStores.DEFAULT_STORE_PATH + ".directory",
                    node.toString(),
                    "pekko.actor.provider",
                    "local"))
            .withFallback(RaftNode.defaults()));
  }

  /** Hashes each file. */
  public static Map<Path, Integer> contents(Path node) throws IOException {
    Map<Path, Integer> contents = new TreeMap<>();
    try (Stream<Path> files = Files.walk(node)) {
      for (Path file : files.toList()) {
        contents.put(file, Files.isDirectory(file) ? 0 : Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return contents;
  }
}

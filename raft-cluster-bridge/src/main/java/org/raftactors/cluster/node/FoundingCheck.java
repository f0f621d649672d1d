package org.raftactors.cluster.node;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.bootstrap.NodeIdentity;
import org.raftactors.cluster.environment.NodeEnvironment;
import org.raftactors.cluster.settings.ArchiveSettings;
import org.raftactors.process.ProcessEnvironment;
import org.slf4j.LoggerFactory;

/**
 * Looks for an earlier cluster in the log archive, before a node begins an empty cluster. No
 * cluster runs before all its initial nodes have stored its record. So a node without a record that
 * finds its own cluster there has lost its disk, and is never just late.
 */
final class FoundingCheck {

  private FoundingCheck() {}

  /** Gives the reason against an empty cluster, or an empty text. It never fails or hangs. */
  static CompletableFuture<String> begin(ActorSystem<?> system, NodeIdentity own) {
    ArchiveSettings settings = ArchiveSettings.read(system.settings().config());
    if (!settings.isOn() || settings.foundingCheck().isZero()) {
      return CompletableFuture.completedFuture("");
    }
    CompletableFuture<String> reason = new CompletableFuture<>();
    system
        .dispatchers()
        .lookup(DispatcherSelector.fromConfig(ArchiveSettings.PATH + ".blocking-dispatcher"))
        .execute(
            () -> {
              try {
                look(open(system, settings), own, reason::complete);
              } catch (Exception e) {
                reason.completeExceptionally(e);
              }
            });
    return ProcessEnvironment.of(system)
        .orTimeout(reason, settings.foundingCheck())
        .exceptionally(failure -> warn(own, failure));
  }

  private static BackupStore open(ActorSystem<?> system, ArchiveSettings settings) {
    return settings.directory().isEmpty()
        ? ArchiveSettings.storeOfClass(settings.store(), system.dynamicAccess().classLoader())
        : ProcessEnvironment.of(system)
            .call(() -> NodeEnvironment.of(system).archive(settings.directory()));
  }

  /** The first answer counts, so a large archive need not be listed to its end in time. */
  private static void look(BackupStore store, NodeIdentity own, Consumer<String> answer)
      throws Exception {
    try {
      store.forEachName(
          name -> {
            if (name.indexOf(".segment.") > 0) {
              answer.accept(refusal(own, store));
            }
          });
      answer.accept("");
    } finally {
      if (store instanceof AutoCloseable closeable) {
        closeable.close();
      }
    }
  }

  /** Names no cluster, because the first in the listing may be one that was replaced long ago. */
  private static String refusal(NodeIdentity own, BackupStore store) {
    return "node %s has no data in %s and would begin an empty cluster, but the log archive in %s already holds a cluster: mount the missing disks, or restore the cluster with the newest points, which log-archive status shows, into empty data directories, or give the new cluster an empty place in %s"
        .formatted(own.node(), own.place(), store, ArchiveSettings.PATH);
  }

  private static String warn(NodeIdentity own, Throwable failure) {
    LoggerFactory.getLogger(FoundingCheck.class)
        .warn(
            "node {} has no data, and goes on without knowing whether the log archive holds an"
                + " earlier cluster: {}",
            own.node(),
            failure instanceof TimeoutException
                ? "the archive was not read within " + ArchiveSettings.PATH + ".founding-check"
                : failure.toString());
    return "";
  }
}

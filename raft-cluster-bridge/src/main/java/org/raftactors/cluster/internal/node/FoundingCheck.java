package org.raftactors.cluster.internal.node;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.internal.map.bootstrap.NodeIdentity;
import org.raftactors.cluster.internal.operations.archive.Pointer;
import org.raftactors.cluster.internal.support.environment.NodeEnvironment;
import org.raftactors.cluster.internal.support.pekko.Internals;
import org.raftactors.cluster.internal.support.settings.ArchiveSettings;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * Looks for an earlier cluster in the log archive, before a node begins an empty cluster. No
 * cluster runs before all its initial nodes have stored its record. So a node without a record that
 * finds its own cluster there has lost its disk, and is never just late.
 */
final class FoundingCheck {

  private static final Duration PAUSE = Duration.ofSeconds(1);

  private FoundingCheck() {}

  /** Gives the reason against an empty cluster, or an empty text. It never fails or hangs. */
  static CompletableFuture<String> begin(ActorSystem<?> system, NodeIdentity own) {
    ArchiveSettings settings = ArchiveSettings.read(system.settings().config());
    if (!settings.isOn() || settings.foundingCheck().isZero()) {
      return CompletableFuture.completedFuture("");
    }
    CompletableFuture<String> reason = new CompletableFuture<>();
    ProcessEnvironment process = ProcessEnvironment.of(system);
    AtomicReference<String> problem = new AtomicReference<>("it does not answer");
    system
        .dispatchers()
        .lookup(DispatcherSelector.fromConfig(ArchiveSettings.PATH + ".blocking-dispatcher"))
        .execute(
            () -> {
              while (!reason.isDone() && !Internals.isTerminating(system)) {
                try {
                  look(open(system, settings), own, reason::complete);
                } catch (Exception e) {
                  problem.set(e.toString());
                  process.join(process.timer(PAUSE.toNanos()));
                }
              }
            });
    return process
        .orTimeout(reason, settings.foundingCheck())
        .exceptionally(late -> unread(own, String.valueOf(problem.get())));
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
            if (Stream.of(".segment.", ".base.", ".newest.")
                .anyMatch(kind -> name.indexOf(kind) > 0)) {
              answer.accept(refusal(own, store));
            }
          });
      answer.accept(Pointer.existsIn(store) ? refusal(own, store) : "");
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

  /** Whatever has kept the disks from being mounted may also hide the archive. */
  private static String unread(NodeIdentity own, String problem) {
    return "node %s has no data in %s and would begin an empty cluster, but the log archive may hold an earlier cluster, and cannot be read (%s): make the archive readable, or set %s.founding-check = 0s if the cluster is surely new"
        .formatted(own.node(), own.place(), problem, ArchiveSettings.PATH);
  }
}

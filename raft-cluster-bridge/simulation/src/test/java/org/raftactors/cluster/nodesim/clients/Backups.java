package org.raftactors.cluster.nodesim.clients;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.runtime.state.LevelGate;
import org.raftactors.cluster.nodesim.judges.Progress;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.money.Books;
import org.raftactors.cluster.nodesim.money.Money;
import org.raftactors.fixtures.files.SimulatedDisk;
import org.raftactors.internal.commands.backup.BackupFile;
import org.raftactors.internal.support.format.FormatLevel;

/**
 * Takes backups, and judges them. A node may give a backup up. A finished backup must be undamaged,
 * hold each key once, and hold all writes that were acknowledged before it began. Unless it is
 * taken as beside nodes of release 0.8.0, it must show one instant, and so lack no money.
 */
final class Backups {

  private static final Duration WITHIN = Duration.ofSeconds(20);

  private final Calls calls;
  private final List<Backup> finishedBackups = new ArrayList<>();
  private boolean used;

  Backups(Calls calls) {
    this.calls = calls;
  }

  /**
   * Takes a backup through a node, pausing after each read, and tells whether it was finished.
   *
   * @param isOlder true for the uneven backup that release 0.8.0 would take
   */
  CompletableFuture<Boolean> take(NodeProcess at, Duration pause, boolean isOlder) {
    boolean mustBeEven = !isOlder && at.state().isEven();
    used = true;
    List<String> acknowledged = calls.chronicle.acknowledgedEntries();
    CompletableFuture<Boolean> finished = new CompletableFuture<>();
    calls.judge(
        at.process()
            .callBlocking(() -> download(at, pause, isOlder))
            .thenApplyAsync(bytes -> bytes, at.process()),
        bytes ->
            finished.complete(
                check("the backup through " + at.process(), bytes, acknowledged, mustBeEven)));
    return finished;
  }

  List<Backup> finished() {
    return List.copyOf(finishedBackups);
  }

  /** Demands a finished backup, if the run has taken backups. The cluster must have healed. */
  void finish() {
    if (used) {
      demandOne();
    }
  }

  /** Takes backups until one is finished. The cluster must have healed. */
  Backup demandOne() {
    long end = calls.world.now() + Progress.PATIENCE.toNanos();
    boolean owed = true;
    while (owed && calls.world.now() < end) {
      calls.world.runFor(Duration.ofSeconds(1));
      NodeProcess at = calls.anyNode();
      if (at != null) {
        CompletableFuture<Boolean> backup = take(at, Duration.ZERO, false);
        calls.world.runUntil(() -> backup.isDone() || !at.process().isAlive(), Progress.PATIENCE);
        owed = !backup.getNow(false);
      }
    }
    if (owed) {
      calls.world.fail("progress", "no backup is finished, although everything has healed");
      calls.world.runFor(Duration.ZERO);
    }
    return finishedBackups.get(finishedBackups.size() - 1);
  }

  /** The node takes all nodes for older nodes just while it decides on the kind of backup. */
  private static InputStream begin(NodeProcess at, boolean isOlder) {
    LevelGate levels = at.state().levels();
    Map<NodeId, Integer> heard = new TreeMap<>();
    at.state().map().nodes().stream()
        .filter(node -> isOlder && levels.wasHeard(node.id()))
        .forEach(node -> heard.put(node.id(), levels.level(node)));
    heard.keySet().forEach(node -> levels.heard(node, FormatLevel.BASE));
    try {
      return at.node().backup(WITHIN);
    } finally {
      heard.forEach(levels::heard);
    }
  }

  private static byte[] download(NodeProcess at, Duration pause, boolean isOlder) {
    try (InputStream stream = begin(at, isOlder)) {
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      byte[] part = new byte[1 << 16];
      for (int count = stream.read(part); count >= 0; count = stream.read(part)) {
        all.write(part, 0, count);
        if (!pause.isZero()) {
          at.process().join(at.process().timer(pause.toNanos()));
        }
      }
      return all.toByteArray();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean check(
      String backup, byte[] bytes, List<String> acknowledged, boolean mustBeEven) {
    boolean isEven;
    Map<String, String> values = new TreeMap<>();
    // A backup that was given up has no layout, so its superseded snapshots are handed out too.
    List<String> repeated = new ArrayList<>();
    Books books = new Books();
    try {
      Path file = new SimulatedDisk("archive", () -> 0).path("/backup");
      BackupFile.read(
          Files.write(file, bytes),
          (header, state) -> {
            byte[] all = state.readAllBytes();
            add(backup, Ledger.read(new ByteArrayInputStream(all)), values, repeated);
            books.add(all);
          });
      isEven = BackupFile.look(file).isEven();
    } catch (IOException e) {
      if (!String.valueOf(e.getMessage()).contains("it was given up")) {
        calls.world.fail("durability", backup + " is damaged: " + e);
      }
      calls.world.trace().remark("backup", backup + ": " + e.getMessage());
      calls.world.count("backup given up");
      return false;
    }
    repeated.forEach(
        key -> calls.world.fail("durability", backup + " has " + key + " in two partitions"));
    calls.world.count("backup finished");
    finishedBackups.add(new Backup(bytes, values, books, isEven));
    if ((isEven || mustBeEven) && !books.misfits().isEmpty()) {
      calls.world.fail(Money.JUDGE, backup + " makes or loses money in " + books.misfits());
    } else if (mustBeEven && !isEven) {
      calls.world.fail("durability", backup + " is not marked as even");
    } else if (isEven && books.hasWaitingMessages()) {
      calls.world.count(BackupAction.AMID_TRANSFERS);
    }
    for (String entry : acknowledged) {
      String result = calls.chronicle.resultOf(entry);
      if (values.values().stream().noneMatch(value -> value.startsWith(result))) {
        calls.world.fail("durability", backup + " lacks the acknowledged " + entry + ": " + values);
      }
    }
    return true;
  }

  private void add(
      String backup,
      Map<String, String> partition,
      Map<String, String> values,
      List<String> repeated) {
    partition.forEach(
        (key, value) -> {
          calls.chronicle.seen(backup, key, value);
          if (values.put(key, value) != null) {
            repeated.add(key);
          }
        });
  }
}

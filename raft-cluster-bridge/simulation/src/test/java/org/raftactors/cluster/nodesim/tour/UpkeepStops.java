package org.raftactors.cluster.nodesim.tour;

import com.typesafe.config.Config;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.Token;
import org.raftactors.cluster.internal.operations.purge.NodePurge;
import org.raftactors.cluster.nodesim.archive.WithArchive;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.losses.Clusters;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeConfiguration;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.mail.WithOutbox;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.store.StoreContents;

/** What replicas do to save disk space and messages: snapshots, compaction, purges and sleep. */
record UpkeepStops(Visit visit, Writes writes, Roles roles) {

  private static final String SNAPSHOT_AFTER = "raft-actors.partition.snapshot-after-entries";
  private static final String SLEEP_AFTER = "raft-actors.sleep.after";

  /** The log archive holds logs, and has its own judge of their compaction. */
  private boolean holdsNoLogs() {
    return writes.hasFixedRanges() && !roles.sets(WithArchive.SETTING);
  }

  /** While writes go on, the logs become short by themselves, and old snapshots are deleted. */
  void compaction() {
    if (!holdsNoLogs() || !roles.sets(SNAPSHOT_AFTER)) {
      return;
    }
    String key = visit.oneOf(Clients.KEYS);
    Config config = visit.node().system().settings().config();
    visit.awaitNone(
        "too much is kept", () -> surplus(writes.plain(writes.to(key)).partition(), config));
  }

  /** A log reaches back to the oldest kept snapshot, and a further snapshot may be under way. */
  private List<String> surplus(PartitionId id, Config config) {
    int snapshots = config.getInt("raft-actors.partition.snapshots-kept") + 1;
    List<String> surplus = new ArrayList<>();
    for (PartitionStatus each : roles.statusesOf(id)) {
      long entries = each.appliedIndex() - each.snapshots().baseIndex();
      if (entries > snapshots * config.getLong(SNAPSHOT_AFTER)) {
        surplus.add("%s of %s has %d entries".formatted(each.replica(), id, entries));
      }
    }
    for (Machine machine : visit.site().serving()) {
      if (snapshotsOf(machine, id).size() > snapshots) {
        surplus.add(machine + " has " + snapshotsOf(machine, id));
      }
    }
    return surplus;
  }

  /** The verdict against an outvoted replica is an empty file with the same ending. */
  private static List<String> snapshotsOf(Machine machine, PartitionId id) {
    String partition = "/c-%s/%d/".formatted(machine.process().clusterId(), id.value());
    return machine.disk().files(machine.room().snapshotDirectory()).stream()
        .filter(file -> file.contains(partition) && file.endsWith(".snapshot"))
        .filter(file -> !file.contains("-outvoted-"))
        .toList();
  }

  /** The ledger deletes nothing, so the stop demands that the events and snapshots are gone. */
  void purge() {
    if (!holdsNoLogs()
        || visit.site().hasRiskedCopies()
        || visit.site().part(Clusters.class).count() > 1) {
      return;
    }
    Writes.Write secret = writes.to(visit.oneOf(Clients.KEYS));
    Token written = writes.plain(secret);
    PartitionId id = written.partition();
    Machine machine =
        roles.machineOf(visit.oneOf(Roles.voters(writes.ownerOf(visit.node(), secret.key()))));
    NodeProcess at = machine.process();
    NodePurge purge = visit.get(at, () -> at.node().purge(Duration.ofMillis(200)));
    visit.world().runUntil(() -> purge.status().step().isEmpty(), Duration.ofMinutes(2));
    NodePurge.Status status = purge.status();
    visit.need(status.step().isEmpty() && status.left().isEmpty(), "a purge is at " + status);
    visit.need(visit.nodes().contains(at), "the purged node has ended");
    visit.expect(!isInALog(machine, secret), machine + " still has " + secret + " in a log");
    List<String> snapshots = snapshotsOf(machine, id);
    visit.need(snapshots.size() == 1, machine + " has the snapshots " + snapshots);
    visit.world().count(Visit.counterOf("write purged"));
  }

  private boolean isInALog(Machine machine, Writes.Write write) {
    StoreContents store =
        visit
            .site()
            .stores()
            .lastBatch(machine.disk().path(NodeConfiguration.DIRECTORY))
            .orElseThrow()
            .contents();
    return store.persistenceIds().stream()
        .flatMap(id -> store.events(id).stream())
        .filter(event -> event.payload() != null)
        .map(event -> new String(event.payload().bytes(), StandardCharsets.ISO_8859_1))
        .anyMatch(bytes -> bytes.contains(write.command()));
  }

  private boolean isSleepOff() {
    return "off".equals(visit.site().shape().settings().get(SLEEP_AFTER));
  }

  /** Tells whether sleep is on, and nothing but the tour makes requests. */
  boolean canSleep() {
    return !isSleepOff()
        && holdsNoLogs()
        && !roles.sets(Bank.SETTING)
        && !roles.sets(WithOutbox.SETTING);
  }

  /** A partition sleeps when it has had no request for a while, unless sleep is off. */
  void sleep() {
    if (isSleepOff()) {
      for (var partition : visit.node().partitions()) {
        visit.expect(!sleeps(partition.id()), partition.id() + " sleeps although sleep is off");
      }
    } else if (canSleep()) {
      String key = visit.oneOf(Clients.KEYS);
      awaitSleep(writes.ownerOf(visit.node(), key).id());
      writes.plain(writes.to(key));
    }
  }

  void awaitSleep(PartitionId id) {
    visit.await(id + " falls asleep", () -> sleeps(id));
    visit.world().count(Visit.counterOf("partition asleep"));
  }

  private boolean sleeps(PartitionId id) {
    List<PartitionStatus> statuses = roles.statusesOf(id);
    return !statuses.isEmpty() && statuses.stream().allMatch(PartitionStatus::asleep);
  }
}

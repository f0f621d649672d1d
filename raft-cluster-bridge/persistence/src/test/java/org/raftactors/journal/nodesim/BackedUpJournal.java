package org.raftactors.journal.nodesim;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaContext;
import org.raftactors.ReplicaSpec;
import org.raftactors.SnapshotReader;
import org.raftactors.StateMachine;
import org.raftactors.StateMachineFactory;
import org.raftactors.backup.BackupContents;
import org.raftactors.cluster.internal.map.system.ApplicationPart;
import org.raftactors.cluster.internal.map.system.InitialKeys;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.fixtures.files.SimulatedDisk;
import org.raftactors.internal.commands.backup.BackupFile;
import org.raftactors.internal.commands.backup.BackupLayout;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.journal.internal.connection.Modes;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.JournalMachine;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.machine.Slices;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.internal.simulation.SimulatedStore;

/** Reads the journal in a backup file without a cluster, so that a run can judge many backups. */
final class BackedUpJournal {

  private record Saved(long index, long term, InputStream state) implements SnapshotReader {}

  private BackedUpJournal() {}

  /** Returns a factory like that of a temporary state store, with a map in place of RocksDB. */
  static <C, Q, R> StateMachineFactory<C, Q, R> temporaryMachines(DiskMachine<C, Q, R> machine) {
    var store = new SimulatedStore<>(machine, 0).start(() -> 0);
    return new StateMachineFactory<>() {
      @Override
      public StateMachine<C, Q, R> create(PartitionId partition) {
        return store.create(partition);
      }

      @Override
      public StateMachine<C, Q, R> create(ReplicaContext context) {
        return store.createTemporary(context, context.spec().partition()).orElseThrow();
      }
    };
  }

  /** Returns what a backup has of each id. It throws if the backup is damaged or unfinished. */
  static Map<History, Remains> read(byte[] backup, boolean isAlone, Collection<History> histories)
      throws IOException {
    Path file = Files.write(new SimulatedDisk("archive", () -> 0).path("/backup"), backup);
    BackupLayout layout = layoutOf(BackupFile.verify(file));
    var machines = temporaryMachines(new JournalMachine());
    String journal = Modes.forReplay(machines).name();
    Map<PartitionId, KeyRange> ranges = new LinkedHashMap<>();
    for (BackupLayout.Member each : layout.members()) {
      if (isAlone && each.hasRange()) {
        KeySpace keys = new KeySpace(layout.initialPartitions());
        ranges.put(each.partition(), new KeyRange(keys, each.first(), each.last()));
      }
      ApplicationPart.parse(each.name())
          .filter(part -> part.application().equals(journal))
          .flatMap(part -> InitialKeys.of(part.count(), new PartitionId(part.index())))
          .ifPresent(range -> ranges.put(each.partition(), range));
    }
    Map<History, Remains> found = new LinkedHashMap<>();
    histories.forEach(each -> found.put(each, new Remains(0, 0, 0, List.of())));
    BackupFile.read(
        file,
        (header, state) -> {
          KeyRange range = ranges.get(header.partition());
          if (range != null) {
            ReplicaId self = new ReplicaId(1);
            var spec = new ReplicaSpec("audit", header.partition(), self, List.of(self));
            var machine = machines.create(ReplicaContext.of(spec, range.space()));
            var position = header.base().position();
            machine.onKeyRange(range);
            machine.restore(new Saved(position.index(), position.term(), state));
            found.replaceAll((history, old) -> read(machine, range, history).orElse(old));
          }
        });
    return found;
  }

  /** A backup has no layout if its cluster has not created the named applications yet. */
  private static BackupLayout layoutOf(BackupContents backup) {
    if (backup.layout().isPresent()) {
      return backup.layout().orElseThrow();
    }
    int count = backup.parts().size();
    List<BackupLayout.Member> members = new ArrayList<>();
    for (int number = 1; number <= count; number++) {
      PartitionId id = new PartitionId(number);
      KeyRange range = InitialKeys.of(count, id).orElseThrow();
      members.add(new BackupLayout.Member(id, 1, range.first(), range.last(), ""));
    }
    return new BackupLayout(count, count, members);
  }

  private static Optional<Remains> read(
      StateMachine<Command, Query, Answer> machine, KeyRange range, History history) {
    return Optional.of(history)
        .filter(it -> range.contains(Slices.key(Slices.of(it.id))))
        .map(it -> Remains.read(it, ask -> CompletableFuture.completedFuture(machine.query(ask))))
        .map(read -> read.toCompletableFuture().join());
  }
}

package org.raftactors.cluster.nodesim.state;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.raftactors.PartitionId;
import org.raftactors.cluster.nodesim.machine.DiskLogs;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.state.internal.rows.Catalog;
import org.raftactors.state.internal.storage.Database;
import org.raftactors.state.internal.storage.MemoryDisk;

/** Judges that the state stores of a cluster at rest have only the rows of living replicas. */
public final class LeftRows {

  /** The rows that a split has given away wait ten minutes for their new partition. */
  private static final Duration PATIENCE = Duration.ofMinutes(13);

  // The first byte of an address tells the records, which a persistence id names, from the rows.
  private static final byte[] RECORDS = {1};
  private static final byte[] ROWS = {2};

  private LeftRows() {}

  /** Runs until no rows are left. */
  public static void demandNone(Site site) {
    long end = site.world().now() + PATIENCE.toNanos();
    for (List<String> left = find(site); !left.isEmpty(); left = find(site)) {
      site.world().count("waits for the deletion of rows");
      if (site.world().now() > end) {
        site.world().fail("convergence", left + ", although everything has healed");
      }
      site.world().runFor(Duration.ofSeconds(10));
    }
  }

  private static List<String> find(Site site) {
    List<String> left = new ArrayList<>();
    for (Machine machine : site.serving()) {
      if (machine.state().isUsed() && !machine.state().disk().isDamaged()) {
        find(site, machine, left);
      }
    }
    return left;
  }

  /** Opens a copy of the store, since an opening deletes the rows that no record names. */
  private static void find(Site site, Machine machine, List<String> left) {
    Map<byte[], byte[]> entries = machine.state().disk().entries();
    MemoryDisk copy = new MemoryDisk(0);
    try (Database database = copy.open();
        Database.Batch all = database.batch()) {
      entries.forEach(all::put);
      all.write();
      var unused = Catalog.open(database, () -> 0, new SplittableRandom(0));
      for (byte[] address : copy.entries().subMap(RECORDS, ROWS).keySet()) {
        String replica = new String(address, 1, address.length - 1, StandardCharsets.UTF_8);
        site.world().count("record of rows judged");
        if (!isAlive(site, machine, replica.split("\\|", -1))) {
          left.add(machine + " still has the rows of " + replica);
        }
      }
      int unnamed = entries.size() - copy.entries().size();
      if (unnamed > 0) {
        left.add(machine + " has " + unnamed + " rows that belong to no replica");
      }
    }
  }

  private static boolean isAlive(Site site, Machine machine, String[] persistenceId) {
    DiskLogs.Log log =
        site.logs()
            .of(persistenceId[0], new PartitionId(Long.parseLong(persistenceId[1])))
            .logs()
            .get(Long.parseLong(persistenceId[2]));
    return persistenceId[0].equals(machine.process().clusterId())
        && log != null
        && !log.isDeleted();
  }
}

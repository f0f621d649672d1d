package org.raftactors.cluster.nodesim.tour;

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
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.fixtures.files.SimulatedDisk;
import org.raftactors.internal.commands.backup.BackupFile;

/** The excursion that checks the backups that the nodes take by themselves. */
final class BackupTrips {

  private static final int EVERY_SECONDS = 4;

  /** The mark that makes a backup count. */
  private record Mark(String machine, String backup, long at) {}

  private final Trip trip;
  private final BackupStore share =
      BackupStore.inDirectory(new SimulatedDisk("share", () -> 0).path("/"));
  private final List<Mark> marks = new ArrayList<>();
  private String withoutShare = "";

  BackupTrips(Trip trip) {
    this.trip = trip;
  }

  /** The way from one machine to the share. */
  private final class Mount implements BackupStore {
    private final String machine;

    Mount(String machine) {
      this.machine = machine;
    }

    @Override
    public void put(String name, InputStream content, long size) throws IOException {
      share.put(name, content, size);
      if (name.endsWith(".ok")) {
        marks.add(new Mark(machine, name.replace(".ok", ""), trip.world.now()));
      }
    }

    @Override
    public InputStream get(String name) throws IOException {
      return share.get(name);
    }

    @Override
    public List<String> list() throws IOException {
      if (machine.equals(withoutShare)) {
        throw new IOException("the share is not mounted");
      }
      return share.list();
    }

    @Override
    public void delete(String name) throws IOException {
      share.delete(name);
    }
  }

  /** The leader of the system partition keeps the rhythm, and another node steps in if it fails. */
  void periodic() {
    int keep = 2 + trip.variant % 2;
    trip.set("periodic-backups.directory", "/share")
        .set("periodic-backups.work-directory", "/data");
    trip.set("periodic-backups.every", EVERY_SECONDS + "s").set("periodic-backups.keep", keep);
    trip.prepare(3, 0, 2).machines().forEach(each -> each.useArchive(new Mount(each.name())));
    trip.start();
    trip.write("k0", 0);
    // Several nodes may take the first backup, because none is in charge at its start.
    var unused = next(30);
    trip.world.runFor(Duration.ofSeconds(1));
    String inCharge = trip.leaderOf(ClusterMap.SYSTEM).value();
    for (int i = 0; i < keep; i++) {
      Mark last = marks.get(marks.size() - 1);
      trip.write("k0", 0);
      Mark mark = next(EVERY_SECONDS + 2);
      trip.demand(
          mark.machine.equals(inCharge) && trip.since(last.at) > EVERY_SECONDS - 1.5,
          "%s follows %s, while %s is in charge".formatted(mark, last, inCharge));
      trip.demand(trip.valueOf("k0").equals(contentOf(mark).get("k0")), mark + " lacks a write");
    }
    List<String> newest = marks.stream().skip(marks.size() - keep).map(Mark::backup).toList();
    trip.demand(stored().equals(newest), "the share keeps " + stored() + " instead of " + newest);
    withoutShare = inCharge;
    unused = next(3 * EVERY_SECONDS + 2);
    NodeProcess at = trip.first();
    trip.await(
        "explain reports the failing backups of " + inCharge,
        30,
        () ->
            trip.visit().ask(at, () -> at.node().cluster().explain()).findings().stream()
                .anyMatch(each -> each.code().equals("backups-fail")));
  }

  private Mark next(int seconds) {
    int before = marks.size();
    trip.await("a backup is stored", seconds, () -> marks.size() > before);
    return marks.get(before);
  }

  private List<String> stored() {
    try {
      return share.list().stream().filter(name -> name.endsWith(".backup")).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Map<String, String> contentOf(Mark mark) {
    Map<String, String> values = new TreeMap<>();
    try (InputStream stored = share.get(mark.backup)) {
      Path file =
          Files.write(new SimulatedDisk("copy", () -> 0).path("/backup"), stored.readAllBytes());
      BackupFile.read(file, (header, state) -> values.putAll(Ledger.read(state)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return values;
  }
}

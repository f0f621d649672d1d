package org.raftactors.internal.commands.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.fixtures.files.SimulatedDisk;
import org.raftactors.fixtures.files.Volume;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.snapshot.LocalSnapshotStore;

/**
 * A crash before each single operation on the file system, with everything that may be left of what
 * was not synced. A snapshot is then absent or whole; one whose writing had returned is there.
 */
class CrashedSnapshotsTest {

  private static final String ROOT = "/snapshots";
  private static final int ENDINGS = 12;
  private static final long RESERVE = 500_000;
  private static final byte[] OLD = Fixtures.state(1, 1_000);
  private static final byte[] NEW = Fixtures.state(2, 200_000);

  /** Every access fails from the crash on. */
  private static final class Crashed extends IOException {
    private static final long serialVersionUID = 1L;
  }

  private static SimulatedDisk newDisk() {
    return new SimulatedDisk("n1", () -> 0);
  }

  private static Snapshots open(SimulatedDisk disk) throws IOException {
    return open(disk, 0);
  }

  private static Snapshots open(SimulatedDisk disk, long reserve) throws IOException {
    return Fixtures.open(
        LocalSnapshotStore.open(
            ProcessEnvironment.real(),
            disk.newProcess().getPath(ROOT),
            Fixtures.spec(Fixtures.ONE),
            new RealFiles(),
            reserve));
  }

  /** An operation that a crash interrupts. */
  @FunctionalInterface
  private interface Action {
    void run(Snapshots snapshots) throws IOException;
  }

  @FunctionalInterface
  private interface Check {
    void run(Snapshots after, boolean returned) throws IOException;
  }

  /** Ends the process after a number of accesses, and tells whether the action had returned. */
  private static boolean crashAfter(int accesses, SimulatedDisk disk, Action action)
      throws IOException {
    Snapshots snapshots = open(disk);
    AtomicInteger left = new AtomicInteger(accesses);
    disk.intercept(
        (operation, path) -> {
          if (left.decrementAndGet() < 0) {
            throw new Crashed();
          }
        });
    try {
      action.run(snapshots);
      return true;
    } catch (Crashed e) {
      assertThat(left).hasNegativeValue();
      return false;
    } finally {
      disk.intercept((operation, path) -> {});
      disk.endProcesses();
    }
  }

  private static Snapshots afterPowerCut(SimulatedDisk disk, long seed) throws IOException {
    if (seed % 4 == 0) {
      disk.powerCutKeepingSizes(new SplittableRandom(seed));
    } else {
      disk.powerCut(new SplittableRandom(seed));
    }
    return open(disk);
  }

  /** Crashes later and later, until the action gets through. */
  private static int crashEverywhere(Action action, Check check) throws IOException {
    for (int after = 0; ; after++) {
      boolean returned = false;
      for (long seed = 0; seed < ENDINGS; seed++) {
        SimulatedDisk disk = newDisk();
        Fixtures.write(open(disk), 10, OLD);
        returned = crashAfter(after, disk, action);
        Snapshots found = afterPowerCut(disk, seed);
        try {
          check.run(found, returned);
        } catch (AssertionError | IOException e) {
          throw new AssertionError("crash after " + after + " operations, ending " + seed, e);
        }
      }
      if (returned) {
        return after;
      }
    }
  }

  private static void assertWhole(Snapshots snapshots, int from, int to) throws IOException {
    Snapshots.Listing listing = snapshots.list();
    assertThat(listing.damaged()).isEmpty();
    List<SnapshotInfo> usable = listing.usable();
    assertThat(usable).hasSizeBetween(from, to);
    assertThat(Fixtures.read(snapshots, usable.get(usable.size() - 1))).isEqualTo(OLD);
    if (usable.size() == 2) {
      assertThat(Fixtures.read(snapshots, usable.get(0))).isEqualTo(NEW);
    }
  }

  @Test
  void newSnapshot_isWholeOrAbsent_afterACrashWhileWriting() throws IOException {
    int operations =
        crashEverywhere(
            snapshots -> Fixtures.write(snapshots, 20, NEW),
            (found, returned) -> assertWhole(found, returned ? 2 : 1, 2));
    assertThat(operations).isGreaterThan(8);
  }

  @Test
  @Tag("long")
  void newSnapshot_isWholeOrAbsent_afterACrashWhileReceiving() throws IOException {
    Snapshots sender = open(newDisk());
    SnapshotInfo info = Fixtures.write(sender, 20, NEW);
    byte[] raw = Fixtures.raw(sender, info);
    int operations =
        crashEverywhere(
            snapshots -> {
              Staging staging = Fixtures.stage(snapshots, info);
              Fixtures.fill(staging, raw, 30_000);
              staging.complete();
            },
            (found, returned) -> {
              assertWhole(found, returned ? 2 : 1, 2);
              if (!returned) {
                Staging again = Fixtures.stage(found, info);
                Fixtures.fill(again, raw, 50_000);
                again.complete();
                assertWhole(found, 2, 2);
              }
            });
    assertThat(operations).isGreaterThan(12);
  }

  @Test
  void snapshotThatARestartHasFound_survivesAPowerCut() throws IOException {
    for (int after = 0; ; after++) {
      for (long seed = 0; seed < ENDINGS; seed++) {
        SimulatedDisk disk = newDisk();
        if (crashAfter(after, disk, killed -> Fixtures.write(killed, 10, OLD))) {
          return;
        }
        List<SnapshotInfo> found = open(disk).list().usable();
        assertThat(afterPowerCut(disk, seed).list().usable())
            .as("killed after %d operations, ending %d", after, seed)
            .isEqualTo(found);
      }
    }
  }

  @Test
  @Tag("long")
  void keptSnapshots_stay_afterACrashWhileDeleting() throws IOException {
    crashEverywhere(
        snapshots -> {
          Fixtures.write(snapshots, 20, NEW);
          Fixtures.write(snapshots, 30, NEW);
          snapshots.prune(2, 30);
        },
        (found, returned) -> {
          assertThat(found.list().damaged()).isEmpty();
          if (returned) {
            assertThat(found.list().usable())
                .extracting(info -> info.position().index())
                .startsWith(30L, 20L);
          }
        });
  }

  @Test
  void fullDisk_leavesNoPartOfASnapshotBehind() throws IOException {
    Snapshots sender = open(newDisk());
    SnapshotInfo info = Fixtures.write(sender, 20, NEW);
    byte[] raw = Fixtures.raw(sender, info);
    SimulatedDisk disk = newDisk();
    Volume volume = disk.volume(ROOT);
    Snapshots snapshots = open(disk);
    Fixtures.write(snapshots, 10, OLD);
    for (long room : new long[] {0, 10, 70_000, raw.length - 1}) {
      volume.setFreeSpace(room);
      assertThat(catchThrowable(() -> Fixtures.write(snapshots, 20, NEW)))
          .hasMessageContaining("No space left");
      assertThat(disk.files(ROOT)).hasSize(1);
    }
    volume.setFreeSpace(70_000);
    Staging staging = Fixtures.stage(snapshots, info);
    assertThat(catchThrowable(() -> Fixtures.fill(staging, raw, 30_000)))
        .hasMessageContaining("No space left");
    volume.setFreeSpace(Volume.DEFAULT_CAPACITY);
    Fixtures.fill(staging, raw, 30_000);
    staging.complete();
    assertWhole(snapshots, 2, 2);
  }

  @Test
  void snapshots_leaveTheReserveToTheLog_onANearlyFullDisk() throws IOException {
    Snapshots sender = open(newDisk());
    SnapshotInfo info = Fixtures.write(sender, 20, NEW);
    byte[] raw = Fixtures.raw(sender, info);
    SimulatedDisk disk = newDisk();
    Volume volume = disk.volume(ROOT);
    Snapshots snapshots = open(disk, RESERVE);
    Fixtures.write(snapshots, 10, OLD);
    for (long room : new long[] {0, RESERVE, RESERVE + 70_000, RESERVE + raw.length - 1}) {
      volume.setFreeSpace(room);
      // A failed draft is deleted, which would hide the space that it has taken.
      AtomicLong least = new AtomicLong(room);
      disk.intercept(
          (operation, path) -> least.accumulateAndGet(volume.getUsableSpace(), Math::min));
      assertThat(catchThrowable(() -> Fixtures.write(snapshots, 20, NEW)))
          .hasMessageContaining("snapshot-min-free-disk = " + RESERVE);
      assertThat(least.get()).isGreaterThanOrEqualTo(Math.min(room, RESERVE));
      assertThat(disk.files(ROOT)).noneMatch(file -> file.contains("writing"));
      volume.setFreeSpace(room);
      assertThat(catchThrowable(() -> Fixtures.stage(snapshots, info)))
          .as("what cannot be received whole is not begun")
          .hasMessageContaining("no room for " + raw.length);
      assertThat(volume.getUsableSpace()).isEqualTo(room);
    }
    volume.setFreeSpace(RESERVE + raw.length);
    Staging staging = Fixtures.stage(snapshots, info);
    Fixtures.fill(staging, Arrays.copyOf(raw, 50_000), 30_000);
    volume.setFreeSpace(RESERVE); // somebody else's need
    assertThat(catchThrowable(() -> Fixtures.fill(staging, raw, 30_000)))
        .hasMessageContaining("snapshot-min-free-disk");
    staging.close();
    volume.setFreeSpace(RESERVE + raw.length);
    try (Staging again = Fixtures.stage(snapshots, info)) {
      Fixtures.fill(again, raw, 30_000);
      again.complete();
    }
    assertWhole(snapshots, 2, 2);
    assertThat(volume.getUsableSpace()).isGreaterThanOrEqualTo(RESERVE);
  }
}

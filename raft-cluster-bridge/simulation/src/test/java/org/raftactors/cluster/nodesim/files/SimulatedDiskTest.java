package org.raftactors.cluster.nodesim.files;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.CopyOption;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.ReadOnlyFileSystemException;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.nodesim.files.SimulatedDisk.Operation;
import org.raftactors.cluster.storage.NodeDirectory;

class SimulatedDiskTest {
  private long now = 5;
  private final SimulatedDisk disk = new SimulatedDisk("n1", () -> now);

  private interface Scenario {
    void run(Path root) throws IOException;
  }

  @Test
  void powerCut_leavesAnyPrefixOfUnsyncedData() throws IOException {
    assertThat(
            outcomes(
                root -> {
                  durable(root.resolve("f"), "ab");
                  Files.writeString(root.resolve("f"), "cd", APPEND);
                  Files.writeString(root.resolve("f"), "e", APPEND);
                }))
        .containsExactlyInAnyOrder("{/f=ab}", "{/f=abc}", "{/f=abcd}", "{/f=abcde}");
  }

  @Test
  void powerCut_undoesTruncationsAndOverwrites() throws IOException {
    assertThat(
            outcomes(
                root -> {
                  durable(root.resolve("f"), "abc");
                  Files.writeString(root.resolve("f"), "XY", WRITE);
                  Files.writeString(root.resolve("f"), "z");
                }))
        .containsExactlyInAnyOrder("{/f=abc}", "{/f=Xbc}", "{/f=XYc}", "{/f=}", "{/f=z}");
  }

  @Test
  void syncedFile_canLoseItsName_untilItsDirectoryIsSynced() throws IOException {
    assertThat(outcomes(root -> Files.writeString(root.resolve("f"), "a", CREATE, SYNC)))
        .containsExactlyInAnyOrder("{}", "{/f=a}");
    assertThat(outcomes(root -> durable(root.resolve("f"), "a"))).containsExactly("{/f=a}");
    assertThat(
            outcomes(root -> durable(Files.createDirectory(root.resolve("d")).resolve("f"), "a")))
        .containsExactlyInAnyOrder("{}", "{/d/f=a}");
  }

  @Test
  void atomicMove_isWholeOrAbsent_afterPowerCut() throws IOException {
    assertThat(outcomes(root -> replace(root, ATOMIC_MOVE)))
        .containsExactlyInAnyOrder("{/f=old, /g=new}", "{/f=new}");
    assertThat(outcomes(root -> replace(root, REPLACE_EXISTING)))
        .containsExactlyInAnyOrder("{/f=old, /g=new}", "{/g=new}", "{/f=new}");
  }

  private static void replace(Path root, CopyOption option) throws IOException {
    durable(root.resolve("f"), "old");
    durable(root.resolve("g"), "new");
    Files.move(root.resolve("g"), root.resolve("f"), option);
  }

  @Test
  void movedFile_keepsOneName_whenOnlyItsNewDirectoryIsSynced() throws IOException {
    assertThat(
            outcomes(
                root -> {
                  NodeDirectory.create(root.resolve("d"));
                  Files.writeString(root.resolve("f"), "a", CREATE, SYNC);
                  Files.move(root.resolve("f"), root.resolve("d/f"), ATOMIC_MOVE);
                  sync(root.resolve("d"));
                }))
        .containsExactly("{/d/f=a}");
  }

  @Test
  void deletedFile_canReturn_afterPowerCut() throws IOException {
    assertThat(outcomes(root -> Files.delete(durable(root.resolve("f"), "a"))))
        .containsExactlyInAnyOrder("{}", "{/f=a}");
  }

  @Test
  void endOfProcess_releasesLocksAndChannelsButKeepsUnsyncedData() throws IOException {
    FileSystem first = disk.newProcess();
    FileChannel held = FileChannel.open(first.getPath("/lock"), CREATE, WRITE);
    FileLock lock = held.tryLock();
    held.write(ByteBuffer.allocate(3));
    FileChannel waiting = FileChannel.open(disk.newProcess().getPath("/lock"), WRITE);
    assertThat(waiting.tryLock()).isNull();

    first.close();

    assertThat(lock.isValid()).isFalse();
    assertThat(waiting.tryLock()).isNotNull();
    assertThatThrownBy(() -> held.write(ByteBuffer.allocate(1)))
        .isInstanceOf(ClosedChannelException.class);
    assertThatThrownBy(() -> Files.delete(first.getPath("/lock"))).hasMessageContaining("ended");
    assertThat(disk.read("/lock")).hasSize(3);
  }

  @Test
  void fullVolume_takesWhatFitsAndThenFails() throws IOException {
    Volume volume = disk.volume("/");
    volume.setCapacity(100);
    volume.setExternalBytes(() -> 60);
    assertThat(Files.getFileStore(disk.path("/")).getUsableSpace()).isEqualTo(40);
    volume.setFreeSpace(10);

    assertThatThrownBy(() -> Files.write(disk.path("/f"), new byte[11]))
        .hasMessage("No space left on device");
    assertThat(disk.read("/f")).hasSize(10);
    assertThatThrownBy(() -> Files.createDirectory(disk.path("/d")))
        .hasMessage("/d: No space left on device");

    try (FileChannel open = FileChannel.open(disk.path("/f"), WRITE)) {
      assertThat(open.write(ByteBuffer.allocate(10))).isEqualTo(10);
      Files.delete(disk.path("/f"));
      assertThat(volume.getUsableSpace()).isZero();
    }
    assertThat(volume.getUsableSpace()).isEqualTo(10);
  }

  @Test
  void mounts_haveTheirOwnSpaceDeviceAndFiles() throws IOException {
    Volume store = disk.mount("/data");
    Volume snapshots = disk.mount("/data/snapshots");
    Path log = durable(disk.path("/data/log"), "log");
    Path snapshot = durable(disk.path("/data/snapshots/s"), "state");

    assertThat(List.of(store.usedBytes(), snapshots.usedBytes())).containsExactly(3L, 5L);
    assertThat(Files.getAttribute(log, "unix:dev"))
        .isNotEqualTo(Files.getAttribute(snapshot, "unix:dev"));
    assertThatThrownBy(() -> Files.move(log, snapshot, ATOMIC_MOVE))
        .isInstanceOf(AtomicMoveNotSupportedException.class);
    assertThatThrownBy(() -> Files.createLink(snapshot.resolveSibling("link"), log))
        .hasMessageContaining("cross-device");
    Files.move(Files.createFile(disk.path("/data/t")), snapshot.resolveSibling("t"));

    store.wipe();
    assertThat(disk.files("/")).containsExactly("/data/snapshots/s", "/data/snapshots/t");
    disk.wipe();
    assertThat(disk.files("/")).isEmpty();
    assertThatThrownBy(() -> Files.delete(snapshot.getParent())).hasMessageContaining("busy");
  }

  @Test
  void faults_failProcessesButNotJudges() throws IOException {
    Path file = durable(disk.path("/f"), "a");
    disk.volume("/").failWrites(true);
    assertThat(Files.readString(file)).isEqualTo("a");
    assertThatThrownBy(() -> Files.writeString(file, "b", APPEND)).hasMessage("Input/output error");
    assertThatThrownBy(() -> sync(file)).hasMessage("Input/output error");
    disk.volume("/").failReads(true);
    assertThatThrownBy(() -> Files.readString(file)).hasMessage("Input/output error");

    List<String> seen = new ArrayList<>();
    disk.intercept((operation, path) -> seen.add(path));
    assertThat(contents(disk)).isEqualTo("{/f=a}");
    assertThat(seen).isEmpty();
    assertThatThrownBy(() -> Files.delete(disk.readOnlyPath("/f")))
        .isInstanceOf(ReadOnlyFileSystemException.class);
  }

  @Test
  void interceptor_canEndTheProcessAtOneAccess() throws IOException {
    List<Operation> seen = new ArrayList<>();
    disk.intercept(
        (operation, path) -> {
          seen.add(operation);
          if (operation == Operation.MOVE) {
            disk.endProcesses();
          }
        });
    Path draft = durable(disk.newProcess().getPath("/draft"), "a");

    assertThatThrownBy(() -> Files.move(draft, draft.resolveSibling("f"), ATOMIC_MOVE))
        .hasMessageContaining("ended");
    assertThat(seen).hasToString("[CREATE, WRITE, SYNC, SYNC, MOVE]");
    assertThat(disk.files("/")).containsExactly("/draft");
  }

  @Test
  void olderCopy_canBePutBackTwice_withItsHardLinks() throws IOException {
    Path file = Files.writeString(disk.path("/f"), "old");
    Files.createLink(disk.path("/g"), file);
    SimulatedDisk.Copy copy = disk.copy();
    for (int i = 0; i < 2; i++) {
      Files.writeString(file, "newer");
      Files.createFile(disk.path("/h"));
      assertThat(contents(disk)).isEqualTo("{/f=newer, /g=newer, /h=}");
      disk.putBack(copy);
      disk.powerCut(new SplittableRandom(i));
      assertThat(contents(disk)).isEqualTo("{/f=old, /g=old}");
      assertThat(disk.volume("/").usedBytes()).isEqualTo(3);
    }
  }

  @Test
  void namesTimesAndHashCodes_areFixed() throws IOException {
    now = 77;
    Path temporary = Files.createTempFile(disk.path("/"), "backup", ".tmp");

    assertThat(temporary.toString()).isEqualTo("/backup3.tmp");
    assertThat(temporary.hashCode()).isEqualTo(List.of("backup3.tmp").hashCode());
    assertThat(Files.getLastModifiedTime(temporary).toMillis()).isEqualTo(77);
    NodeDirectory.create(disk.path("/d"));
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(disk.path("/d"))))
        .isEqualTo("rwx------");
    assertThat(Files.getOwner(temporary)).isEqualTo(Files.getOwner(disk.path("/")));
    assertThat(disk.path("/s-123456789012").toString()).isEqualTo("/s-123456789012");
    assertThat(temporary.equals(new SimulatedDisk("n2", () -> 0).path("/backup3.tmp"))).isFalse();
  }

  /** Returns all states that power cuts leave after a scenario. */
  private static Set<String> outcomes(Scenario scenario) throws IOException {
    Set<String> outcomes = new TreeSet<>();
    for (int seed = 0; seed < 100; seed++) {
      SimulatedDisk disk = new SimulatedDisk("n1", () -> 0);
      scenario.run(disk.newProcess().getPath("/"));
      disk.powerCut(new SplittableRandom(seed));
      String left = contents(disk);
      outcomes.add(left);
      disk.powerCut(new SplittableRandom(seed + 1));
      assertThat(contents(disk)).as("after a second power cut").isEqualTo(left);
      assertThat(disk.volume("/").usedBytes())
          .isEqualTo(disk.files("/").stream().mapToLong(file -> disk.read(file).length).sum());
    }
    return outcomes;
  }

  private static String contents(SimulatedDisk disk) {
    Map<String, String> contents = new TreeMap<>();
    for (String file : disk.files("/")) {
      contents.put(file, new String(disk.read(file), StandardCharsets.UTF_8));
    }
    return contents.toString();
  }

  private static Path durable(Path file, String text) throws IOException {
    Files.writeString(file, text, CREATE, SYNC);
    sync(file.resolveSibling("."));
    return file;
  }

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, READ)) {
      channel.force(true);
    }
  }
}

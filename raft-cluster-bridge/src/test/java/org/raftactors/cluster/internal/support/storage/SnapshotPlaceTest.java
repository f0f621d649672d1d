package org.raftactors.cluster.internal.support.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.NodeStartException;

class SnapshotPlaceTest {

  private static final List<String> SNAPSHOTS =
      List.of("c-a/1/2/7-1.snapshot", "c-a/1/2/9-1.snapshot", "c-a/2/2/5-1.snapshot");

  @TempDir Path root;

  private Path put(Path place, String name, String text) throws IOException {
    Path file = place.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }

  private NodeDirectory node() throws IOException {
    return new NodeDirectory(Files.createDirectories(root.resolve("data")));
  }

  private static Path settle(NodeDirectory node) {
    return new SnapshotPlace(node, 2).settle();
  }

  private static List<String> files(Path place) throws IOException {
    try (Stream<Path> all = Files.walk(place)) {
      return all.filter(Files::isRegularFile)
          .map(file -> place.relativize(file).toString())
          .sorted()
          .toList();
    }
  }

  @Test
  void earlierPlace_staysInUse_afterTheFirstReplicasWereReplaced() throws Exception {
    NodeDirectory node = node();
    Files.createSymbolicLink(node.earlierSnapshots(), Files.createDirectory(root.resolve("disk")));
    Path first = put(root.resolve("disk"), SNAPSHOTS.get(0), "of r2");
    assertThat(settle(node)).isEqualTo(node.earlierSnapshots());
    Files.delete(first);
    put(root.resolve("disk"), "c-a/1/4/9-1.snapshot", "of its successor");
    assertThat(settle(node)).isEqualTo(node.earlierSnapshots());
  }

  @Test
  void newNode_keepsItsSnapshotsInItsDirectory() throws Exception {
    NodeDirectory node = node();
    assertThat(settle(node)).isEqualTo(root.resolve("data/snapshots")).isDirectory();
    assertThat(node.data()).isEmpty();
  }

  @Test
  void earlierSnapshots_moveIntoTheDirectory_afterACrashAtAnyPoint() throws Exception {
    for (int moved = 0; moved <= SNAPSHOTS.size(); moved++) {
      NodeDirectory node = new NodeDirectory(Files.createDirectories(root.resolve("n" + moved)));
      for (int i = 0; i < SNAPSHOTS.size(); i++) {
        Path place = i < moved ? node.snapshots() : node.earlierSnapshots();
        put(place, SNAPSHOTS.get(i), SNAPSHOTS.get(i));
      }
      assertThat(settle(node)).isEqualTo(node.snapshots());
      assertThat(files(node.snapshots())).isEqualTo(SNAPSHOTS);
      assertThat(node.earlierSnapshots()).doesNotExist();
      assertThat(settle(node)).isEqualTo(node.snapshots());
    }
  }

  @Test
  void snapshotsWithOneName_areBothKept() throws Exception {
    NodeDirectory node = node();
    put(node.snapshots(), SNAPSHOTS.get(0), "new");
    put(node.earlierSnapshots(), SNAPSHOTS.get(0), "old");
    put(node.snapshots(), SNAPSHOTS.get(1), "same");
    put(node.earlierSnapshots(), SNAPSHOTS.get(1), "same");
    assertThat(settle(node)).isEqualTo(node.snapshots());
    assertThat(node.snapshots().resolve(SNAPSHOTS.get(0))).hasContent("new");
    assertThat(node.snapshots().resolve(SNAPSHOTS.get(0) + ".other")).hasContent("old");
    assertThat(files(node.snapshots())).hasSize(3);
    assertThat(node.earlierSnapshots()).doesNotExist();
  }

  @Test
  void sharedSnapshots_stayAndAreUsedWhereTheyAre() throws Exception {
    NodeDirectory node = node();
    put(node.earlierSnapshots(), SNAPSHOTS.get(0), "mine");
    Path others = put(node.earlierSnapshots(), "c-a/1/3/7-1.snapshot", "another node's");
    assertThat(settle(node)).isEqualTo(node.earlierSnapshots());
    assertThat(others).exists();

    put(node.snapshots(), SNAPSHOTS.get(1), "mine, too");
    assertThatThrownBy(() -> settle(node))
        .isInstanceOf(NodeStartException.class)
        .hasMessageContaining(node.snapshots().toString())
        .hasMessageContaining(node.earlierSnapshots().toString())
        .hasMessageContaining("copy its directories */*/2 there");
  }

  @Test
  void storeOfANeighbour_isLeftAlone() throws Exception {
    NodeDirectory node = node();
    Path others = put(node.earlierSnapshots(), "CURRENT", "MANIFEST-000005");
    assertThat(settle(node)).isEqualTo(node.snapshots());
    assertThat(others).exists();
  }

  @Test
  void snapshotsOnAnotherFileSystem_areUsedThere() throws Exception {
    Path elsewhere = Path.of("/dev/shm");
    assumeThat(elsewhere).isDirectory().isWritable();
    assumeThat(Files.getFileStore(elsewhere)).isNotEqualTo(Files.getFileStore(root));
    Path volume = Files.createTempDirectory(elsewhere, "snapshot-place");
    try {
      NodeDirectory node =
          new NodeDirectory(Files.createSymbolicLink(root.resolve("mounted"), volume));
      put(node.earlierSnapshots(), SNAPSHOTS.get(0), "old");
      assertThat(settle(node)).isEqualTo(node.earlierSnapshots());
      assertThat(files(node.earlierSnapshots())).containsExactly(SNAPSHOTS.get(0));

      NodeDirectory split = node();
      Files.createSymbolicLink(split.snapshots(), volume);
      assertThatThrownBy(() -> settle(split))
          .isInstanceOf(NodeStartException.class)
          .hasMessageContaining(split.snapshots() + " is on another file system")
          .hasMessageContaining("raft-actors.partition.snapshot-directory = ");
    } finally {
      Files.delete(volume);
    }
  }

  @Test
  void unwritablePlace_isRefusedByName() throws Exception {
    NodeDirectory node = node();
    Files.writeString(node.snapshots(), "a file");
    assertThatThrownBy(() -> settle(node))
        .isInstanceOf(NodeStartException.class)
        .hasMessageContaining("cannot be kept at " + node.snapshots() + ": it is not a directory")
        .hasMessageContaining("raft-actors.partition.snapshot-directory");
    Files.delete(node.snapshots());

    put(node.snapshots(), SNAPSHOTS.get(0), "x");
    Path deep = node.snapshots().resolve("c-a/1/2");
    Files.setPosixFilePermissions(deep, PosixFilePermissions.fromString("r-x------"));
    assumeThat(Files.isWritable(deep)).as("nothing is forbidden to root").isFalse();
    assertThatThrownBy(() -> settle(node)).hasMessageContaining(deep.toString());
  }

  /** Makes what the top of a file system has: a directory that this user may not list. */
  private static Path volume(Path at) throws IOException {
    unreadable(at.resolve("lost+found"));
    return at;
  }

  private static void unreadable(Path directory) throws IOException {
    Files.createDirectories(directory);
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("---------"));
    assumeThat(Files.isReadable(directory)).as("nothing is forbidden to root").isFalse();
  }

  @Test
  void configuredVolume_mayHaveUnreadableEntries() throws Exception {
    Path volume = volume(root.resolve("volume"));
    put(volume, SNAPSHOTS.get(0), "mine");
    volume(volume.resolve("c-a"));
    volume(volume.resolve("c-a/1/2"));
    unreadable(volume.resolve("of-somebody-else"));
    new SnapshotPlace(node(), 2).check(volume);
  }

  @Test
  void earlierSnapshotsOnTheirOwnVolume_areUsedThere() throws Exception {
    NodeDirectory node = node();
    volume(node.earlierSnapshots());
    assertThat(settle(node)).isEqualTo(node.snapshots());
    put(node.earlierSnapshots(), SNAPSHOTS.get(0), "old");
    assertThat(settle(node)).isEqualTo(node.earlierSnapshots());
  }

  @Test
  void emptyVolumeForSnapshots_doesNotCountAsData() throws Exception {
    NodeDirectory node = node();
    volume(node.store());
    volume(node.snapshots());
    assertThat(node.data()).isEmpty();
    put(node.snapshots(), SNAPSHOTS.get(0), "data");
    assertThat(node.data()).containsExactly("snapshots");
  }

  @Test
  void emptyVolumeForTheState_doesNotCountAsData() throws Exception {
    NodeDirectory node = node();
    Path state = Files.createDirectories(node.store().resolve("state"));
    assertThat(node.data()).isEmpty();
    Files.createDirectory(state.resolve("lost+found"));
    assertThat(node.data()).isEmpty();
    Files.createDirectory(state.resolve("current"));
    assertThat(node.data()).containsExactly("state");
  }

  /** Version 0.1 puts them there for {@code store.directory = "."}. */
  @Test
  void earlierSnapshots_move_whenTheStoreIsTheWorkingDirectory() throws Exception {
    NodeDirectory node = node();
    put(node.store(), "-snapshots/" + SNAPSHOTS.get(0), "old");
    assertThat(settle(node)).isEqualTo(node.snapshots());
    assertThat(files(node.store())).containsExactly("snapshots/" + SNAPSHOTS.get(0));
  }
}

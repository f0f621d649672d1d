package org.raftactors.internal.commands.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.SnapshotView;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.Fence;

/**
 * Snapshots have the first version of their format as long as that says everything about the
 * members, so that the release before can restore them.
 */
class SnapshotVersionsTest {

  private static final ReplicaId THREE = new ReplicaId(3);

  @TempDir private java.nio.file.Path root;
  private Snapshots snapshots;

  @BeforeEach
  void open() throws IOException {
    snapshots = Fixtures.local(root, Fixtures.ONE);
  }

  private SnapshotInfo write(long index, Configuration configuration) throws IOException {
    SnapshotHeader header =
        new SnapshotHeader(
            "a/cluster",
            new PartitionId(7),
            new SnapshotBase(new LogPosition(index, 3), configuration),
            5,
            OptionalLong.empty());
    return snapshots.write(header, SnapshotView.of(new byte[9]), () -> false);
  }

  private int versionOf(SnapshotInfo info) throws IOException {
    byte[] raw = Fixtures.raw(snapshots, info);
    return ByteBuffer.wrap(raw).order(ByteOrder.LITTLE_ENDIAN).getInt(8);
  }

  @Test
  void snapshot_hasTheFirstVersion_whenVotersAndLearnersSayEverything() throws IOException {
    SnapshotInfo info = write(10, new Configuration(List.of(Fixtures.ONE), List.of(THREE)));
    assertThat(versionOf(info)).isEqualTo(1);
  }

  /** Snapshots that were written once must stay readable. */
  @Test
  void secondVersion_hasTheSameBytes_inEveryRelease() throws IOException {
    Configuration joint =
        new Configuration(
            List.of(Fixtures.ONE), List.of(THREE), List.of(Fixtures.TWO), 9, new Fence(2, true));
    assertThat(HexFormat.of().formatHex(Fixtures.raw(snapshots, write(10, joint))))
        .isEqualTo(
            """
            52616674536e6170020000008400000009000000612f636c757374657207000000000000
            000a00000000000000030000000000000005000000000000000000000000000000000100
            000001000000000000000100000003000000000000000101000000010000000000000001
            000000030000000000000001000000020000000000000009000000000000000200000000
            0000000100c86e8b010900000053d39ae20000000000000000007f010000000000000009
            00000000000000e700000000000000086e8ac174ef6b16cd88bfd2f440687c221898d042
            19563f96282db8dfbb88c84a0c7e69
            """
                .replace("\n", ""));
  }

  @Test
  void snapshot_keepsTheWholeConfiguration_inTheSecondVersion() throws IOException {
    List<ReplicaId> two = List.of(Fixtures.ONE, Fixtures.TWO);
    List<Configuration> all =
        Arrays.asList(
            new Configuration(two, List.of(THREE), List.of(THREE), 3, Fence.INITIAL),
            new Configuration(two, List.of(), List.of(), 3, Fence.INITIAL),
            new Configuration(two, List.of(), List.of(), 2, new Fence(2, false)),
            new Configuration(two, List.of(), List.of(), 2, new Fence(1, true)));
    for (int i = 0; i < all.size(); i++) {
      SnapshotInfo info = write(10 + i, all.get(i));
      assertThat(versionOf(info)).isEqualTo(2);
      assertThat(snapshots.list().usable().get(0).header()).isEqualTo(info.header());
      assertThat(info.header().base().configuration()).isEqualTo(all.get(i));
    }
  }
}

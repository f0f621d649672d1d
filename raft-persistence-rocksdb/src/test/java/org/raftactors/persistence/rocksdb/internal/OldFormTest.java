package org.raftactors.persistence.rocksdb.internal;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.raftactors.persistence.rocksdb.OldForm;

/** Runs the tests that hold for both forms on a store that keeps its log in RocksDB. */
@OldForm
@Tag("long")
class OldFormTest {

  @Nested
  class OldChain extends ChainTest {}

  @Nested
  class OldCleanup extends CleanupTest {}

  @Nested
  class OldDiskFull extends DiskFullTest {}

  @Nested
  class OldDiskPressure extends DiskPressureTest {}

  @Nested
  class OldDiskSpace extends DiskSpaceTest {}

  @Nested
  class OldHighWaterMark extends HighWaterMarkTest {}

  @Nested
  class OldLoopWrites extends LoopWritesTest {}

  @Nested
  class OldOpening extends OpeningTest {}

  @Nested
  class OldPowerCut extends PowerCutTest {}

  @Nested
  class OldScrub extends ScrubTest {}

  @Nested
  class OldStorageFaults extends StorageFaultsTest {}

  @Nested
  class OldWriteFailure extends WriteFailureTest {}

  @Nested
  class OldWriteOrder extends WriteOrderTest {}
}

package org.raftactors.persistence.rocksdb.snapshot;

import org.apache.pekko.persistence.japi.snapshot.JavaSnapshotStoreSpec;
import org.raftactors.persistence.rocksdb.OldForm;
import org.raftactors.persistence.rocksdb.TestSystems;

/** Pekko's own test of a snapshot store plugin, on a store that keeps its log in RocksDB. */
public class OldFormSnapshotStoreTckTest extends JavaSnapshotStoreSpec {

  public OldFormSnapshotStoreTckTest() {
    super(TestSystems.config(TestSystems.temporaryDirectory(), OldForm.SETTING));
  }
}

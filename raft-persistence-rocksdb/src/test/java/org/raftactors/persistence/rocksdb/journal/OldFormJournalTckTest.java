package org.raftactors.persistence.rocksdb.journal;

import org.apache.pekko.persistence.CapabilityFlag;
import org.apache.pekko.persistence.japi.journal.JavaJournalSpec;
import org.raftactors.persistence.rocksdb.OldForm;
import org.raftactors.persistence.rocksdb.TestSystems;

/** Pekko's own test of a journal plugin, on a store that keeps its log in RocksDB. */
public class OldFormJournalTckTest extends JavaJournalSpec {

  public OldFormJournalTckTest() {
    super(TestSystems.config(TestSystems.temporaryDirectory(), OldForm.SETTING));
  }

  @Override
  public CapabilityFlag supportsRejectingNonSerializableObjects() {
    return CapabilityFlag.on();
  }

  @Override
  public CapabilityFlag supportsMetadata() {
    return CapabilityFlag.on();
  }
}

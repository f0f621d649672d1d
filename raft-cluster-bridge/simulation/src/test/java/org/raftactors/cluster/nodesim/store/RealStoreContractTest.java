package org.raftactors.cluster.nodesim.store;

import org.junit.jupiter.api.Tag;

/** Shows that the contract describes the real store. */
@Tag("long")
class RealStoreContractTest extends StoreContract {

  RealStoreContractTest() {
    super(new StoreUnderTest.Real());
  }
}

package org.raftactors.cluster.nodesim.store;

/** Shows that the contract describes the real store. */
class RealStoreContractTest extends StoreContract {

  RealStoreContractTest() {
    super(new StoreUnderTest.Real());
  }
}

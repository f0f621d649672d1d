package org.raftactors.examples.released;

import org.raftactors.cluster.RaftCluster;

/** A node that runs on a sample of a release. */
interface SampleNode extends AutoCloseable {

  RaftCluster cluster();

  @Override
  void close();
}

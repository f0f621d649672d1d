package org.raftactors.examples.benchmark;

import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftRequest;

/** The actor reference of a client, which answers to the generator itself. */
record MessageTarget(
    ActorRef<RaftRequest<Sample, Long, Long>> client, ReadLevel level, ActorRef<Object> generator)
    implements Target {

  @Override
  public void write(Sample sample) {
    client.tell(RaftRequest.write(ClientTarget.key(sample.number()), sample, generator));
  }

  @Override
  public void read(long number) {
    client.tell(RaftRequest.read(ClientTarget.key(number), number, level, generator));
  }
}

package org.raftactors.cluster.simulation;

import java.nio.ByteBuffer;
import java.util.List;
import org.raftactors.cluster.system.MappedPartition;
import org.raftactors.cluster.system.MappedReplica;
import org.raftactors.core.log.Payload;

/** Writes and linearizable reads, each routed and fenced by the map of some node, however old. */
final class Clients {

  private final Cluster cluster;
  private final Timeline time;
  private long writes;

  Clients(Cluster cluster) {
    this.cluster = cluster;
    this.time = cluster.time;
  }

  /** Sends a write and a read from a node, if it has started and its map has the partition. */
  void send(NodeProcess from, Shell leader) {
    MappedPartition known = from.map().partition(leader.partition);
    if (known == null || !from.host.isMember()) {
      return;
    }
    from.tell(leader.node.host, known.id(), leader.id, shell -> write(known, shell));
    long key = key(known);
    if (key != Keys.NONE) {
      MappedReplica any = time.oneOf(known.replicas());
      from.tell(cluster.host(any.node()), known.id(), any.id(), shell -> read(known, key, shell));
    }
  }

  /** Writes at once, by the map of the replica's own node. */
  void write(Shell shell) {
    MappedPartition known = shell.node.map().partition(shell.partition);
    if (known != null) {
      write(known, shell);
    }
  }

  private void write(MappedPartition known, Shell shell) {
    ByteBuffer command = ByteBuffer.allocate(2 * Long.BYTES).putLong(key(known)).putLong(++writes);
    shell.propose(command.array(), known.generation());
  }

  static long key(Payload command) {
    return ByteBuffer.wrap(command.bytes()).getLong(command.offset());
  }

  private long key(MappedPartition partition) {
    List<Long> keys = Keys.of(partition);
    return keys.isEmpty() ? Keys.NONE : time.oneOf(keys);
  }

  private void read(MappedPartition known, long key, Shell shell) {
    KeyChecks checks = cluster.checks.keys;
    long atLeast = checks.acknowledged(key);
    shell.read(
        () -> {
          if (shell.machine.fence().admits(known.generation())) {
            long count = shell.machine.keys().count(key);
            Promise.READS_ARE_FRESH.check(
                count >= atLeast,
                () ->
                    "%s reads %d of %d writes of %016x".formatted(known.id(), count, atLeast, key));
            checks.acknowledge(key, count);
          }
        });
  }
}

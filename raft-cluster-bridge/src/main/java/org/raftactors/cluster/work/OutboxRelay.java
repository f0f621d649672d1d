package org.raftactors.cluster.work;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.Behavior;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftLeaders;
import org.raftactors.cluster.RaftNode;

/**
 * Moves the messages of an application's {@link Outbox}. On the leader of each partition, the relay
 * reads the oldest message of each pair, delivers it, and hands the target's committed result to
 * the sender. It retries without limit, and never settles a message because of a timeout. Relays
 * may overlap. An idle relay polls every 250 ms. Immutable and thread-safe.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
public final class OutboxRelay<C, Q, R> {
  private static final Duration SCAN_DEADLINE = Duration.ofSeconds(10);

  private final Function<OutboxPacket, C> command;
  private final Function<OutboxPacket, Q> query;
  private final Function<R, OutboxPacket> reply;

  private OutboxRelay(
      Function<OutboxPacket, C> command,
      Function<OutboxPacket, Q> query,
      Function<R, OutboxPacket> reply) {
    this.command = requireNonNull(command, "command");
    this.query = requireNonNull(query, "query");
    this.reply = requireNonNull(reply, "reply");
  }

  /**
   * Creates a relay that does not run yet.
   *
   * @param command wraps a packet in the command that the state machine passes to {@link
   *     Outbox#apply}; the key of that command is {@link OutboxPacket#key}
   * @param query wraps a packet in the query that the state machine passes to {@link Outbox#query}
   * @param reply takes the outbox's packet out of the result of such a command or query
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @return the relay
   */
  public static <C, Q, R> OutboxRelay<C, Q, R> of(
      Function<OutboxPacket, C> command,
      Function<OutboxPacket, Q> query,
      Function<R, OutboxPacket> reply) {
    return new OutboxRelay<>(command, query, reply);
  }

  /**
   * Runs the relay for the main application. Call this on every node.
   *
   * @param node the local node
   * @param name names the work, as for {@link RaftLeaders#run}
   * @param application the node's main application
   * @return ends the relay on this node
   */
  public RaftLeaders.Registration run(
      RaftNode node, String name, RaftApplication<C, Q, R> application) {
    RaftClient<C, Q, R> client = node.client(application).internal();
    offerAudit(node, name, Optional.empty(), application.codecs());
    return node.leaders().run(name, leader -> rounds(name, client, leader.partition()));
  }

  /**
   * Runs the relay for a named application. Call this on every node.
   *
   * @param node the local node
   * @param name names the work, as for {@link RaftLeaders#run}
   * @param application one of the node's named applications
   * @return ends the relay on this node
   */
  public RaftLeaders.Registration run(
      RaftNode node, String name, NamedApplication<C, Q, R> application) {
    RaftClient<C, Q, R> client = node.client(application).internal();
    offerAudit(node, name, Optional.of(application.name()), application.application().codecs());
    return node.leaders()
        .run(name, application, leader -> rounds(name, client, leader.partition()));
  }

  private void offerAudit(
      RaftNode node, String name, Optional<String> application, Codecs<C, Q, R> codecs) {
    Function<byte[], OutboxPacket> packet = bytes -> OutboxPacket.of(OutboxFormat.audit(bytes));
    node.cluster()
        .auditOutbox(
            application,
            name,
            bytes -> codecs.query().encode(query.apply(packet.apply(bytes))),
            bytes -> codecs.command().encode(command.apply(packet.apply(bytes))),
            bytes -> {
              OutboxPacket answer = reply.apply(codecs.result().decode(bytes, 0, bytes.length));
              return ((OutboxFormat.Audit) answer.step()).packet().encode();
            });
  }

  private Behavior<Rounds.Message> rounds(
      String name, RaftClient<C, Q, R> client, PartitionId partition) {
    Sweeps sweeps = new Sweeps(scan -> read(client, partition, scan), one -> propose(client, one));
    return Rounds.of(name, List.of(partition.toString()), subject -> sweeps.nextPage());
  }

  private CompletionStage<OutboxPacket> read(
      RaftClient<C, Q, R> client, PartitionId partition, OutboxPacket scan) {
    return client
        .read(partition, query.apply(scan), ReadLevel.LINEARIZABLE, SCAN_DEADLINE)
        .thenApply(outcome -> reply.apply(outcome.resultOrThrow()));
  }

  /** Any outcome but Committed fails the stage, and leaves the message for the next sweep. */
  private CompletionStage<OutboxPacket> propose(RaftClient<C, Q, R> client, OutboxPacket packet) {
    return client
        .propose(packet.key(), command.apply(packet))
        .thenApply(outcome -> reply.apply(outcome.resultOrThrow()));
  }
}

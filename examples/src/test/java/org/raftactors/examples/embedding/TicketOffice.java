package org.raftactors.examples.embedding;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Source;
import org.raftactors.Committed;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.RaftStreams;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;

/** One node of an application that embeds {@link Tickets}. */
public final class TicketOffice {

  private final ActorSystem<Void> system;
  private final RaftStreams<Tickets.Take> streams;
  private final RaftClient<Tickets.Take, Tickets.Last, Long> client;

  /**
   * Starts a node.
   *
   * @param config configuration with the id of the node and the directory of its log
   */
  public TicketOffice(Config config) {
    RaftApplication<Tickets.Take, Tickets.Last, Long> application =
        RaftApplication.of(Tickets.CODECS, partition -> new Tickets());

    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "tickets", config);
    RaftNode node = RaftNode.get(system);
    node.start(application)
        .whenComplete(
            (started, failure) -> {
              if (failure != null) {
                system.log().error("The node was refused", failure);
                system.terminate();
              }
            });

    // Thread-safe; finds the leader of each key's partition, wherever it is.
    RaftClient<Tickets.Take, Tickets.Last, Long> client = node.client(application);
    this.system = system;
    this.streams = node.streams(application);
    this.client = client;
  }

  /**
   * Takes a ticket.
   *
   * @param desk name of the desk
   * @return the outcome in words
   */
  public CompletionStage<String> take(String desk) {
    return client
        .propose(desk, new Tickets.Take(desk))
        .thenApply(
            outcome -> {
              if (outcome instanceof ProposalResult.Committed<Long> committed) {
                return "your number is " + committed.result();
              }
              if (outcome instanceof ProposalResult.Rejected<Long> rejected) {
                return "nothing was taken, try again: " + rejected.reason();
              }
              return "a number may have been taken for you, or not";
            });
  }

  /**
   * The number that was taken last, as of now: it is never an old one.
   *
   * @param desk name of the desk
   * @return the number, or the reason why there is none
   */
  public CompletionStage<ReadResult<Long>> last(String desk) {
    return client.read(desk, new Tickets.Last(desk), ReadLevel.LINEARIZABLE);
  }

  /**
   * The number that was taken last, or was at some time in the last five seconds: for a display.
   *
   * @param desk name of the desk
   * @return the number, or the reason why there is none
   */
  public CompletionStage<ReadResult<Long>> lastShown(String desk) {
    return client.read(desk, new Tickets.Last(desk), ReadLevel.stale(Duration.ofSeconds(5)));
  }

  /**
   * Shows an auditor what was taken, in the order in which it was.
   *
   * @param partition which part of the desks
   * @return a stream of the commands so far and of all later commands, which never completes
   */
  public Source<Tickets.Take, NotUsed> audit(PartitionId partition) {
    return streams.fromStart(partition).mapConcat(Committed::commands);
  }

  /**
   * Hands over what this node leads, and stops it.
   *
   * @return completes when it has stopped
   */
  public CompletionStage<Done> stop() {
    return CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason());
  }
}

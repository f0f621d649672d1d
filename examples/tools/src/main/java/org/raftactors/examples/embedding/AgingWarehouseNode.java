package org.raftactors.examples.embedding;

import static org.raftactors.examples.warehouse.Protocol.CODECS;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.WebReply;
import org.raftactors.examples.FailedMain;
import org.raftactors.examples.warehouse.OrderTable;
import org.raftactors.examples.warehouse.Protocol.Command;
import org.raftactors.examples.warehouse.Protocol.Query;
import org.raftactors.examples.warehouse.Protocol.Reserve;
import org.raftactors.examples.warehouse.Protocol.Result;
import org.raftactors.examples.warehouse.Warehouse;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;
import org.sqlite.SQLiteDataSource;

/**
 * A node of the warehouse with its read model. Only the chaos runner starts it. The path of a
 * request is an encoded command or query, and the answer is the encoded result.
 */
public final class AgingWarehouseNode {

  /** A reservation of this many units is slow, each time that it is tried. */
  public static final int SLOW_UNITS = 1_000;

  private static final int SLOW_SECONDS = 12;

  private AgingWarehouseNode() {}

  private record WithSlowMessage(Warehouse warehouse)
      implements DiskMachine<Command, Query, Result> {
    @Override
    public Result apply(ApplyContext context, Command command, DiskState state) {
      // The rows are written first, so the stock shows if an aborted attempt leaves anything.
      Result result = warehouse.apply(context, command, state);
      if (command instanceof Reserve it && it.units() == SLOW_UNITS) {
        try {
          var unused = new CountDownLatch(1).await(SLOW_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw new IllegalStateException("the slow reservation was interrupted", e);
        }
      }
      return result;
    }

    @Override
    public Result query(Query query, DiskState state) {
      return warehouse.query(query, state);
    }
  }

  /**
   * Runs the node, whose settings are system properties. Each build gives a second more to pay.
   *
   * @param arguments the host and the port for the load, and the file with the number of the build
   * @throws IOException if the port is in use, or the file cannot be read
   */
  public static void main(String[] arguments) throws IOException {
    FailedMain.endsProcess();
    int build = Integer.parseInt(Files.readString(Path.of(arguments[2])));
    var server = new AgingServer(arguments[0], Integer.parseInt(arguments[1]));
    var config = ConfigFactory.load("raft-node");
    Duration timeToPay = config.getDuration("warehouse.time-to-pay").plusSeconds(build);
    var machine = new WithSlowMessage(new Warehouse(timeToPay));
    var database = new SQLiteDataSource();
    database.setUrl(config.getString("warehouse.database"));
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "warehouse", config);
    var application = RaftApplication.of(CODECS, StateStore.get(system).recording(machine));
    RaftNode node = RaftNode.get(system);
    node.start(application);
    var client = node.client(application);
    OrderTable.runOn(node, client, database);
    server.start(system, (request, id) -> answer(client, request, id));
  }

  private static CompletionStage<WebReply> answer(
      RaftClient<Command, Query, Result> client, String request, String id) {
    String text = request.substring(request.indexOf('/') + 1);
    if (request.startsWith("GET ")) {
      return client
          .read(decode(CODECS.query(), text), ReadLevel.LINEARIZABLE)
          .thenApply(
              outcome ->
                  outcome instanceof ReadResult.Answered<Result> it
                      ? decided(it.result())
                      : undecided(outcome));
    }
    return client
        .proposeOnce(decode(CODECS.command(), text), RequestId.of(id, text))
        .thenApply(
            outcome ->
                outcome instanceof ProposalResult.Committed<Result> it
                    ? decided(it.result())
                    : undecided(outcome))
        .exceptionally(AgingWarehouseNode::undecided);
  }

  private static WebReply decided(Result result) {
    return WebReply.of(200, encode(CODECS.result(), result));
  }

  private static WebReply undecided(Object outcome) {
    return WebReply.of(504, outcome.toString());
  }

  /** Encodes a value for a path or an answer. */
  public static <T> String encode(Codec<T> codec, T value) {
    return Base64.getUrlEncoder().encodeToString(codec.encode(value));
  }

  /** Decodes a path or an answer. */
  public static <T> T decode(Codec<T> codec, String text) {
    byte[] bytes = Base64.getUrlDecoder().decode(text);
    return codec.decode(bytes, 0, bytes.length);
  }
}

package org.raftactors.examples.released;

import static org.raftactors.examples.released.DepotNode.get;

import com.typesafe.config.ConfigFactory;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.context.Context;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.ApplyContext;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftTracing;
import org.raftactors.examples.embedding.SharingMachine;
import org.raftactors.examples.released.Accounts.Account;
import org.raftactors.examples.released.Accounts.Charge;
import org.raftactors.examples.released.Accounts.Command;
import org.raftactors.examples.released.Accounts.Ended;
import org.raftactors.internal.actor.machine.applying.PathChoice;
import org.raftactors.internal.commands.backup.BackupFile;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.state.Calls;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;
import org.raftactors.testkit.internal.ports.FreePorts;

/**
 * A cluster of one node with {@link Accounts}, which notes what its provider and its state machine
 * see. Its tracer makes no spans, so a caller's span is passed on unchanged.
 */
final class AccountNode implements SampleNode {

  /** What the provider has seen of a call. Repeated attempts are equal. */
  record Attempt(String key, String id, Charge charge, SpanContext span) {}

  final RaftCluster cluster;
  final Set<Attempt> attempts = ConcurrentHashMap.newKeySet();

  /** The span in which each key has last got the end of a call. */
  final Map<String, SpanContext> spansOfEndings = new ConcurrentHashMap<>();

  private final ActorSystem<Void> system;
  private final RaftNode node;
  private final RaftClient<Command, String, Account> client;

  /** Starts the node, with further settings below {@code raft-actors.background-work}. */
  AccountNode(Path directory, String backgroundWork) {
    int port = FreePorts.one();
    String settings =
        """
        include required(classpath("raft-node.conf"))
        pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %s }
        raft-actors {
          node { node-id = n1, initial-nodes = ["n1@127.0.0.1:%s"], partitions = 2, bootstrap = on }
          node.client.deadline = 50s
          persistence.rocksdb.store.directory = "%s"
          background-work { forget-pairs-after = off, %s }
        }
        """
            .formatted(port, port, directory.resolve("store"), backgroundWork);
    system =
        ActorSystem.create(
            Behaviors.empty(), "accounts", ConfigFactory.load(ConfigFactory.parseString(settings)));
    RaftTracing.install(system, OpenTelemetry.noop());
    node = RaftNode.get(system);
    Calls<Command> calls = Calls.of(Command.class).on("charge", Charge.class, this::charge);
    PathChoice.get(system).set(() -> false); // Only letters leave marks.
    var application =
        RaftApplication.of(
            Accounts.CODECS,
            StateStore.get(system).recording(new SharingMachine<>(new Noting()), calls));
    get(node.start(application));
    cluster = node.cluster();
    client = node.client(application);
  }

  private Command charge(Calls.Attempt call, Charge charge) {
    attempts.add(new Attempt(call.key(), call.id(), charge, Span.current().getSpanContext()));
    return new Ended(call.key(), "paid " + charge.cents());
  }

  private final class Noting implements DiskMachine<Command, String, Account> {
    private final Accounts accounts = new Accounts();

    @Override
    public Account apply(ApplyContext context, Command command, DiskState state) {
      if (command instanceof Ended) {
        spansOfEndings.put(command.key(), Span.current().getSpanContext());
      }
      return accounts.apply(context, command, state);
    }

    @Override
    public Account query(String key, DiskState state) {
      return accounts.query(key, state);
    }
  }

  /** A sole voter keeps its leadership, so a command needs no request id. */
  void run(Command command) {
    get(client.propose(command)).resultOrThrow();
  }

  void runInSpan(Command command, SpanContext span) {
    Context.root().with(Span.wrap(span)).wrap(() -> run(command)).run();
  }

  Account account(String key) {
    return get(client.read(key, ReadLevel.LINEARIZABLE)).resultOrThrow();
  }

  /** Returns the kinds of a key's calls, scheduled commands and waiting messages. */
  List<String> pending(String key) {
    List<String> kinds = items(key);
    return kinds.subList(0, kinds.size() - 1).stream().filter(it -> !it.equals("row")).toList();
  }

  boolean hasMarks(String key) {
    return items(key).contains("marks");
  }

  private List<String> items(String key) {
    List<Letter> items = get(cluster.rows(key, Optional.empty(), "")).resultOrThrow();
    return items.stream().map(Letter::from).toList();
  }

  void backUp(Path file) throws IOException {
    try (InputStream backup = node.backup(Duration.ofMinutes(2))) {
      BackupFile.write(backup, file);
    }
  }

  @Override
  public RaftCluster cluster() {
    return cluster;
  }

  @Override
  public void close() {
    get(CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason()));
  }
}

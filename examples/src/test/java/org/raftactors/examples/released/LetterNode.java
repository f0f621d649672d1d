package org.raftactors.examples.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.PlainCodecs.TEXT;
import static org.raftactors.fixtures.Await.done;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.awaitility.core.ConditionFactory;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.StalledPair;
import org.raftactors.internal.commands.backup.BackupFile;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;
import org.raftactors.testkit.internal.ports.FreePorts;

/** A cluster of one node, in which a key sends letters to a key of the other partition. */
final class LetterNode implements SampleNode {

  private static final Duration PATIENCE = Duration.ofSeconds(60);
  static final ConditionFactory PATIENTLY = await().atMost(PATIENCE).ignoreExceptions();

  private static final String SENDER = keyOf(1);
  private static final String TARGET = keyOf(2);

  /** A machine as users of release 0.4.0 have written it. It is never changed. */
  private static final class Letters implements DiskMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command, DiskState state) {
      String[] words = command.split(" ", 3);
      Rows rows = state.of(words[0]);
      switch (words[1]) {
        case "send" -> rows.send(TARGET, TARGET + " take " + words[2]);
        case "open" -> rows.put("open", TEXT, words[2]);
        default -> {
          if (rows.get("open", TEXT).orElse("true").equals("false")) {
            var unused = state.of(SENDER); // A key of another partition refuses the message.
          }
          rows.put("letters", TEXT, query(TARGET, state) + words[2]);
        }
      }
      return "";
    }

    @Override
    public String query(String key, DiskState state) {
      return state.of(key).get("letters", TEXT).orElse("");
    }
  }

  private final ActorSystem<Void> system;
  private final RaftNode node;
  private final RaftClient<String, String, String> client;

  /** Starts the node, which has no log archive if {@code archive} is empty. */
  LetterNode(Path store, String archive) throws IOException {
    this(store, archive, "");
  }

  /** Takes further settings below {@code raft-actors}. */
  LetterNode(Path store, String archive, String moreSettings) throws IOException {
    int port = FreePorts.one();
    String settings =
        """
        pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
        raft-actors {
          node { node-id = "n1", initial-nodes = ["n1@127.0.0.1:%d"], partitions = 2 }
          node.client.deadline = 50s
          persistence.rocksdb.store.directory = "%s"
          log-archive { directory = "%s", every = 1s, base-every = 24h }
          %s
        }
        """
            .formatted(port, port, store, archive, moreSettings);
    system =
        ActorSystem.create(
            Behaviors.empty(),
            "letters",
            ConfigFactory.parseString(settings).withFallback(ConfigFactory.load()));
    node = RaftNode.get(system);
    var application = application(StateStore.get(system));
    done(node.start(application));
    client = node.client(application);
  }

  static RaftApplication<String, String, String> application(StateStore rows) {
    return RaftApplication.of(
        new Codecs<>(TEXT, TEXT, TEXT).withKeys(command -> command.split(" ", 2)[0], key -> key),
        rows.recording(new Letters()));
  }

  private static String keyOf(int partition) {
    KeySpace keys = new KeySpace(2);
    return IntStream.range(0, 100)
        .mapToObj(i -> "k" + i)
        .filter(key -> keys.initialPartition(keys.position(key)).value() == partition)
        .findFirst()
        .orElseThrow();
  }

  void send(String letter) {
    run(SENDER + " send " + letter);
  }

  /** A target that is not open refuses its next letter. */
  void setOpen(boolean open) {
    run(TARGET + " open " + open);
  }

  private void run(String command) {
    done(client.proposeOnce(command, Released.idWithoutContent(command.replace(' ', '-'))))
        .resultOrThrow();
  }

  void awaitLetters(String letters) {
    PATIENTLY.untilAsserted(
        () ->
            assertThat(done(client.read(TARGET, ReadLevel.LINEARIZABLE)).resultOrThrow())
                .isEqualTo(letters));
  }

  StalledPair awaitStalledPair() {
    return PATIENTLY
        .until(() -> done(node.cluster().stalledPairs()), all -> all.size() == 1)
        .get(0);
  }

  void redeliver(StalledPair pair) {
    done(node.cluster().redeliver(pair));
  }

  void backUp(Path file) throws IOException {
    try (InputStream backup = node.backup(PATIENCE)) {
      BackupFile.write(backup, file);
    }
  }

  @Override
  public RaftCluster cluster() {
    return node.cluster();
  }

  @Override
  public void close() {
    done(CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason()));
  }
}

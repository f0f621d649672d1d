package org.raftactors.examples.internals;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.apache.pekko.Version;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.javadsl.ReadJournal;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.internal.actor.lookup.ReplicaLookup;
import scala.Option;

/** Starts each part of the library in a class loader whose Pekko claims another version. */
@Tag("release")
@Tag("nodes")
class UnsupportedVersionsTest {

  private static final String REFUSAL =
      "Raft Actors supports Pekko 1.1 or a later 1.x, but this application has Pekko %s.";
  private static final String OF_JOURNAL =
      "The replicated journal of Raft Actors supports Pekko 1.2 or a later 1.x, but this"
          + " application has Pekko %s.";

  private static final String REPLICA_MODULE = "raft-actors-cbor";
  private static final String JOURNAL_MODULE = "raft-actors.lease";

  @TempDir Path directory;

  @Test
  void nodesClientsAndReplicas_refuseAnOldPekko() throws Exception {
    var pekko = new OtherPekko("1.0.3", JOURNAL_MODULE);
    for (String part : List.of("node", "client", "replica")) {
      assertThat(start(pekko, part)).as(part).isEqualTo(REFUSAL.formatted("1.0.3"));
    }
    assertThat(start(pekko, "system")).as("an unused library").isEqualTo("started");
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void replicatedJournal_refusesANodeButNoClient_withPekko11() throws Exception {
    var pekko = new OtherPekko("1.1.5", "nothing is hidden");
    assertThat(start(pekko, "system with journal")).isEqualTo(OF_JOURNAL.formatted("1.1.5"));
    assertThat(start(pekko, "system")).isEqualTo("started");
    assertThat(start(pekko, "journal's client")).isEqualTo("started");
    assertThat(start(pekko, "journal's queries")).isEqualTo(OF_JOURNAL.formatted("1.1.5"));
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void actorSystem_isRefused_withPekko2() throws Exception {
    assertThat(start(new OtherPekko("2.0.0", JOURNAL_MODULE), "system"))
        .isEqualTo(REFUSAL.formatted("2.0.0"));
  }

  @Test
  void lazyPlugins_tellThePersistentActorWhy_withPekko2() throws Exception {
    var pekko = new OtherPekko("2.0.0", JOURNAL_MODULE, REPLICA_MODULE);
    for (String part : List.of("journal", "snapshots", "queries")) {
      assertThat(start(pekko, part)).as(part).isEqualTo(REFUSAL.formatted("2.0.0"));
    }
    assertThat(directory).isEmptyDirectory();
  }

  @SuppressWarnings("unchecked") // the type of Application
  private String start(ClassLoader loader, String part) throws ReflectiveOperationException {
    Object application =
        loader.loadClass(Application.class.getName()).getConstructor().newInstance();
    return ((BiFunction<String, Path, String>) application).apply(part, directory);
  }

  /** Starts one part, and gives the message of its failure. */
  public static final class Application implements BiFunction<String, Path, String> {
    private static final String STORE = "raft-actors.persistence.rocksdb.";
    private static final String JOURNAL = "raft-actors.persistence.replicated.";

    @Override
    public String apply(String part, Path directory) {
      ClassLoader loader = getClass().getClassLoader();
      Map<String, Object> own =
          Map.of(
              "pekko.version",
              Version.current(),
              "pekko.coordinated-shutdown.run-by-jvm-shutdown-hook",
              false,
              "raft-actors.node.node-id",
              part.equals("node") ? "n1" : "",
              STORE + "store.directory",
              directory.resolve("store").toString(),
              JOURNAL + "mode",
              part.startsWith("journal's") ? "client" : "alone",
              JOURNAL + "start-with-actor-system",
              part.equals("system with journal"));
      Config config =
          ConfigFactory.parseMap(own).withFallback(ConfigFactory.defaultReference(loader));
      try {
        ActorSystem system = ActorSystem.create("versions", config, loader);
        try {
          return start(part, system);
        } finally {
          system.terminate();
          system.getWhenTerminated().toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
        }
      } catch (IllegalStateException refusal) {
        return refusal.getMessage();
      } catch (IllegalArgumentException e) {
        // Pekko wraps what the constructor of a read journal throws.
        if (part.endsWith("queries") && e.getCause() instanceof IllegalStateException refusal) {
          return refusal.getMessage();
        }
        throw e;
      }
    }

    private static String start(String part, ActorSystem system) {
      switch (part) {
        case "node" -> RaftNode.get(Adapter.toTyped(system));
        case "client" -> RaftRemote.get(Adapter.toTyped(system));
        case "replica" -> RaftPartition.create(null, null, null, null, null, ReplicaLookup.NONE);
        case "queries", "journal's queries" ->
            PersistenceQuery.get(system)
                .getReadJournalFor(
                    ReadJournal.class, (part.equals("queries") ? STORE : JOURNAL) + "query");
        case "journal", "snapshots" -> {
          CompletableFuture<String> failure = new CompletableFuture<>();
          system.actorOf(Props.create(Entity.class, () -> new Entity(part, failure)));
          return failure.orTimeout(60, TimeUnit.SECONDS).join();
        }
        default -> {} // only the actor system
      }
      return "started";
    }
  }

  /** Uses one of the store's plugins. */
  static final class Entity extends AbstractPersistentActor {
    private final boolean usesJournal;
    private final CompletableFuture<String> failure;

    Entity(String part, CompletableFuture<String> failure) {
      this.usesJournal = part.equals("journal");
      this.failure = failure;
    }

    @Override
    public String persistenceId() {
      return "entity";
    }

    @Override
    public String journalPluginId() {
      return usesJournal ? Application.STORE + "journal" : "pekko.persistence.journal.inmem";
    }

    @Override
    public String snapshotPluginId() {
      return usesJournal ? "pekko.persistence.no-snapshot-store" : Application.STORE + "snapshot";
    }

    @Override
    public Recovery recovery() {
      return usesJournal ? Recovery.none() : Recovery.create();
    }

    @Override
    public Receive createReceiveRecover() {
      return receiveBuilder().matchAny(any -> failure.complete("recovered")).build();
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder().build();
    }

    @Override
    public void onRecoveryFailure(Throwable cause, Option<Object> event) {
      failure.complete(cause.getMessage());
    }
  }

  /** Loads all classes anew, and hides the modules whose settings contain one of some texts. */
  private static final class OtherPekko extends ClassLoader {
    private final ClassLoader source = UnsupportedVersionsTest.class.getClassLoader();
    private final String version;
    private final List<String> hidden;

    OtherPekko(String version, String... hidden) {
      super(getPlatformClassLoader());
      this.version = version;
      this.hidden = List.of(hidden);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      URL file = source.getResource(name.replace('.', '/') + ".class");
      if (file == null) {
        throw new ClassNotFoundException(name);
      }
      try {
        String text = read(file);
        if (name.equals(Version.class.getName() + "$")) {
          text = text.replace(constant(Version.current()), constant(version));
        }
        return defineClass(name, text.getBytes(ISO_8859_1), 0, text.length());
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }

    /** A class file has the length of a text before the text. */
    private static String constant(String text) {
      return (char) text.length() + text;
    }

    @Override
    protected URL findResource(String name) {
      return source.getResource(name);
    }

    @Override
    protected Enumeration<URL> findResources(String name) throws IOException {
      List<URL> shown = new ArrayList<>();
      for (URL file : Collections.list(source.getResources(name))) {
        if (hidden.stream().noneMatch(read(file)::contains)) {
          shown.add(file);
        }
      }
      return Collections.enumeration(shown);
    }

    private static String read(URL file) throws IOException {
      try (InputStream in = file.openStream()) {
        return new String(in.readAllBytes(), ISO_8859_1);
      }
    }
  }
}

package org.raftactors.journal.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.journal.testing.JournalNodes.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.NotSerializableException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.ExtensionSetup;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.journal.WriteEventAdapter;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.assertj.core.api.AbstractThrowableAssert;
import org.raftactors.internal.support.monitoring.JournalSample;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.connection.JournalSettings;
import org.raftactors.journal.internal.connection.JournalSetup;
import org.raftactors.journal.internal.writing.Outcomes;
import org.raftactors.journal.testing.Entity;

/** An actor system with the real plugins and their settings, on a {@link ScriptedCluster}. */
final class ScriptedJournal implements AutoCloseable {

  /** Values with which the application's own code fails. */
  enum Broken {
    UNWRITABLE,
    UNREADABLE
  }

  /** An event for which the adapter throws. */
  record Unadaptable(boolean isError) {}

  /** Cannot write one value, and cannot read the other value. */
  public static final class BrokenSerializer extends SerializerWithStringManifest {
    @Override
    public int identifier() {
      return 7001;
    }

    @Override
    public String manifest(Object value) {
      return "broken";
    }

    @Override
    public byte[] toBinary(Object value) {
      if (value == Broken.UNWRITABLE) {
        throw new IllegalStateException("cannot write");
      }
      return new byte[0];
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
      throw new NotSerializableException("cannot read");
    }
  }

  /** Throws for each event. */
  public static final class BrokenAdapter implements WriteEventAdapter {
    @Override
    public String manifest(Object event) {
      return "";
    }

    @Override
    public Object toJournal(Object event) {
      if (((Unadaptable) event).isError) {
        throw new AssertionError("cannot adapt");
      }
      throw new IllegalStateException("cannot adapt");
    }
  }

  static final Config SETTINGS =
      ConfigFactory.load(
          ConfigFactory.parseString(
              """
              include required(classpath("raft-persistence.conf"))
              pekko.actor {
                provider = local
                serializers.broken = "HERE$BrokenSerializer"
                serialization-bindings { "HERE$Broken" = broken }
              }
              raft-actors.partition.max-entry-bytes = 100 KiB
              raft-actors.persistence.replicated.journal {
                event-adapters.broken = "HERE$BrokenAdapter"
                event-adapter-bindings { "HERE$Unadaptable" = broken }
              }
              """
                  .replace("HERE", ScriptedJournal.class.getName())));

  final ScriptedCluster cluster = new ScriptedCluster();
  final ActorSystem<Void> system;

  ScriptedJournal() {
    this("");
  }

  ScriptedJournal(String furtherSettings) {
    Config settings = ConfigFactory.parseString(furtherSettings).withFallback(SETTINGS);
    var connection =
        new ExtensionSetup<Connection>(
            Connection.id(),
            started -> new Connection(started, JournalSettings.read(settings), cluster)) {};
    var setups =
        ActorSystemSetup.create(
            BootstrapSetup.create(settings).withClassloader(getClass().getClassLoader()),
            new JournalSetup(cluster::nanoTime, UUID::randomUUID),
            connection);
    system = ActorSystem.create(Behaviors.empty(), "scripted", setups);
  }

  /** Waits for a stage that must fail, and begins assertions about its exception. */
  static AbstractThrowableAssert<?, Throwable> assertFailure(CompletionStage<?> stage) {
    Throwable failure = await(stage.handle((value, thrown) -> thrown));
    assertThat(failure).as("the failure of the call").isNotNull();
    return assertThat(Outcomes.unwrapped(failure));
  }

  Connection connection() {
    return Connection.of(system);
  }

  JournalSample sample() {
    return Monitor.get(system).journal().orElseThrow();
  }

  /** Gives a new instance that has recovered, and has then persisted the given events. */
  Entity entity(String id, Object... events) {
    Entity entity = new Entity(system, id);
    await(entity.persistEach(List.of(events)));
    return entity;
  }

  List<Object> recover(String id) {
    return Entity.recover(system, id);
  }

  @Override
  public void close() {
    system.terminate();
    await(system.getWhenTerminated());
  }
}

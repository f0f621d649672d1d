package org.raftactors.persistence.rocksdb.internal.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.JournalProtocol.WriteMessageSuccess;
import org.apache.pekko.persistence.JournalProtocol.WriteMessages;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.PersistentEnvelope;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.WriteEventAdapter;
import org.apache.pekko.serialization.JSerializer;
import org.apache.pekko.testkit.CallingThreadDispatcher;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.persistence.rocksdb.RocksDbStores;
import org.raftactors.persistence.rocksdb.TestSystems;
import org.raftactors.persistence.rocksdb.internal.JournalOperations;
import scala.NotImplementedError;
import scala.jdk.javaapi.CollectionConverters;

/** Checks which messages answer the write of one event, with the settings of a node's journal. */
@Tag("long")
class OneAnswerTest {

  private static final String JOURNAL = "raft-actors.persistence.rocksdb.journal.";
  private static final String UNORDERED = JOURNAL + "write-response-global-order = off";
  private static final String ADAPTER =
      JOURNAL + "event-adapters.zeros = \"" + Zeros.class.getName() + "\"";
  private static final String BINDING =
      JOURNAL + "event-adapter-bindings { \"java.lang.Integer\" = zeros }";
  private static final int INSTANCE = 7;

  /** Turns a number into as many zeros, and throws for a negative number. */
  public static final class Zeros implements WriteEventAdapter {
    @Override
    public String manifest(Object event) {
      return "";
    }

    @Override
    public Object toJournal(Object event) {
      return "0".repeat((Integer) event);
    }
  }

  /** Fails as a Scala serializer with {@code ???} does: with an error that is not fatal. */
  public static final class Unfinished extends JSerializer {
    @Override
    public int identifier() {
      return 4711;
    }

    @Override
    public boolean includeManifest() {
      return false;
    }

    @Override
    public byte[] toBinary(Object event) {
      throw new NotImplementedError();
    }

    @Override
    public Object fromBinaryJava(byte[] bytes, Class<?> manifest) {
      throw new NotImplementedError();
    }
  }

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "text, 1, WriteMessageSuccess",
    "text, 2, WriteMessageFailure", // The sequence number leaves a gap.
    "adapted, 1, WriteMessageSuccess",
    "unserializable, 1, WriteMessageRejected",
    "unadaptable, 1, WriteMessageRejected"
  })
  void typedActor_getsOnlyTheOutcomeOfItsEvent(String kind, long sequenceNr, String answer) {
    Object event =
        switch (kind) {
          case "adapted" -> 3;
          case "unadaptable" -> -1;
          case "unserializable" -> new Object();
          default -> kind;
        };

    assertThat(answers(true, List.of(write(sequenceNr, event)), UNORDERED, ADAPTER, BINDING))
        .containsExactly(answer);
  }

  @Test
  void write_failsAsOnPekkosPath_whenTheSerializerThrowsAnError() {
    String serializer =
        "pekko.actor.serializers.unfinished = \"" + Unfinished.class.getName() + "\"";
    String binding = "pekko.actor.serialization-bindings { \"java.util.UUID\" = unfinished }";

    assertThat(answers(true, List.of(write(1, new UUID(0, 0))), UNORDERED, serializer, binding))
        .containsExactly("WriteMessageFailure");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void severalEvents_takePekkosPath(boolean atomic) {
    List<PersistentEnvelope> writes =
        atomic ? List.of(write(1, "a", "b")) : List.of(write(1, "a"), write(2, "b"));

    assertThat(answers(true, writes, UNORDERED))
        .containsExactly("WriteMessagesSuccessful$", "WriteMessageSuccess");
  }

  @Test
  void typedActor_getsItsOwnEventAndInstance_whileTheJournalStoresTheAdaptedEvent() {
    ActorSystem system = TestSystems.start(directory, UNORDERED, ADAPTER, BINDING);
    try {
      ActorRef journal = Persistence.get(system).journalFor("", ConfigFactory.empty());
      Writer writer = new Writer(journal, List.of(write(1, 3)));
      Adapter.spawnAnonymous(system, writer.typed());

      var success = (WriteMessageSuccess) TestSystems.await(writer.answered).get(0);
      assertThat(success.persistent().payload()).isEqualTo(3);
      assertThat(success.actorInstanceId()).isEqualTo(INSTANCE);
      CompletableFuture<Object> stored = new CompletableFuture<>();
      var unused =
          new JournalOperations(system, RocksDbStores.DEFAULT_STORE_PATH)
              .replay("p", 1, 1, 1, event -> stored.complete(event.payload()));
      assertThat(TestSystems.await(stored)).isEqualTo("000");
    } finally {
      TestSystems.stop(system);
    }
  }

  /** This dispatcher runs the setup before Pekko has completed the top-level actor's reference. */
  @Test
  void typedActor_getsOneAnswer_whileItIsStarting() {
    ActorSystem system = TestSystems.start(directory, UNORDERED);
    try {
      ActorRef journal = Persistence.get(system).journalFor("", ConfigFactory.empty());
      Writer writer = new Writer(journal, List.of(write(1, "text")));
      Runnable awaitJournal =
          () -> TestSystems.await(Patterns.ask(journal, new Identify(0), TestSystems.CEILING));
      Adapter.spawnAnonymous(
          system,
          writer.typed(awaitJournal),
          DispatcherSelector.fromConfig(CallingThreadDispatcher.Id()));

      assertThat(TestSystems.await(writer.answered))
          .singleElement()
          .isInstanceOf(WriteMessageSuccess.class);
    } finally {
      TestSystems.stop(system);
    }
  }

  @Test
  void classicActor_getsBothAnswers() {
    assertThat(answers(false, List.of(write(1, "text")), UNORDERED))
        .containsExactly("WriteMessagesSuccessful$", "WriteMessageSuccess");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        JOURNAL + "write-response-global-order = on",
        JOURNAL + "circuit-breaker.call-timeout = 1m",
        JOURNAL + "circuit-breaker.max-failures = 10",
        "pekko.persistence.publish-plugin-commands = on"
      })
  void typedActor_getsBothAnswers_whenASettingNeedsPekkosPath(String setting) {
    assertThat(answers(true, List.of(write(1, "text")), UNORDERED, setting))
        .containsExactly("WriteMessagesSuccessful$", "WriteMessageSuccess");
  }

  private static PersistentEnvelope write(long firstSequenceNr, Object... events) {
    List<PersistentRepr> all = new ArrayList<>();
    for (Object event : events) {
      long sequenceNr = firstSequenceNr + all.size();
      all.add(PersistentRepr.apply(event, sequenceNr, "p", "", false, ActorRef.noSender(), "w"));
    }
    return AtomicWrite.apply(CollectionConverters.asScala(all).toSeq());
  }

  /** Returns the names of the answers up to the outcome of the first event. */
  private List<String> answers(boolean typed, List<PersistentEnvelope> writes, String... settings) {
    ActorSystem system = TestSystems.start(directory, settings);
    try {
      ActorRef journal = Persistence.get(system).journalFor("", ConfigFactory.empty());
      Writer writer = new Writer(journal, writes);
      if (typed) {
        Adapter.spawnAnonymous(system, writer.typed());
      } else {
        system.actorOf(Props.create(Classic.class, () -> new Classic(writer)));
      }
      return TestSystems.await(writer.answered).stream()
          .map(answer -> answer.getClass().getSimpleName())
          .toList();
    } finally {
      TestSystems.stop(system);
    }
  }

  private static final class Writer {
    final CompletableFuture<List<Object>> answered = new CompletableFuture<>();
    private final List<Object> answers = new ArrayList<>();
    private final ActorRef journal;
    private final List<PersistentEnvelope> writes;

    Writer(ActorRef journal, List<PersistentEnvelope> writes) {
      this.journal = journal;
      this.writes = writes;
    }

    Behavior<Object> typed() {
      return typed(() -> {});
    }

    Behavior<Object> typed(Runnable afterSending) {
      return Behaviors.setup(
          context -> {
            writeAs(Adapter.toClassic(context.getSelf()));
            afterSending.run();
            return Behaviors.receiveMessage(
                message -> {
                  got(message);
                  return Behaviors.same();
                });
          });
    }

    void writeAs(ActorRef self) {
      journal.tell(
          new WriteMessages(CollectionConverters.asScala(writes).toSeq(), self, INSTANCE), self);
    }

    void got(Object answer) {
      answers.add(answer);
      if (!answer.getClass().getSimpleName().startsWith("WriteMessages")) {
        answered.complete(List.copyOf(answers));
      }
    }
  }

  private static final class Classic extends AbstractActor {
    private final Writer writer;

    Classic(Writer writer) {
      this.writer = writer;
      writer.writeAs(getSelf());
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder().matchAny(writer::got).build();
    }
  }
}

package org.raftactors.persistence.rocksdb.journal;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.JournalProtocol.WriteMessages;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.PersistentEnvelope;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.WriteEventAdapter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.persistence.rocksdb.TestSystems;
import scala.jdk.javaapi.CollectionConverters;

/** Checks which messages answer the write of one event, with the settings of a node's journal. */
class OneAnswerTest {

  private static final String JOURNAL = "raft-actors.persistence.rocksdb.journal.";
  private static final String UNORDERED = JOURNAL + "write-response-global-order = off";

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
    String adapter = JOURNAL + "event-adapters.zeros = \"" + Zeros.class.getName() + "\"";
    String binding = JOURNAL + "event-adapter-bindings { \"java.lang.Integer\" = zeros }";

    assertThat(answers(true, event, sequenceNr, UNORDERED, adapter, binding))
        .containsExactly(answer);
  }

  @Test
  void classicActor_getsBothAnswers() {
    assertThat(answers(false, "text", 1, UNORDERED))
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
    assertThat(answers(true, "text", 1, UNORDERED, setting))
        .containsExactly("WriteMessagesSuccessful$", "WriteMessageSuccess");
  }

  /** Returns the names of the answers up to the outcome of the event. */
  private List<String> answers(boolean typed, Object event, long sequenceNr, String... settings) {
    ActorSystem system = TestSystems.start(directory, settings);
    try {
      ActorRef journal = Persistence.get(system).journalFor("", ConfigFactory.empty());
      Writer writer = new Writer(journal, event, sequenceNr);
      if (typed) {
        Adapter.spawnAnonymous(system, writer.typed());
      } else {
        system.actorOf(Props.create(Classic.class, () -> new Classic(writer)));
      }
      return TestSystems.await(writer.answered);
    } finally {
      TestSystems.stop(system);
    }
  }

  private static final class Writer {
    final CompletableFuture<List<String>> answered = new CompletableFuture<>();
    private final List<String> names = new ArrayList<>();
    private final ActorRef journal;
    private final PersistentEnvelope write;

    Writer(ActorRef journal, Object event, long sequenceNr) {
      this.journal = journal;
      this.write =
          AtomicWrite.apply(
              PersistentRepr.apply(event, sequenceNr, "p", "", false, ActorRef.noSender(), "w"));
    }

    Behavior<Object> typed() {
      return Behaviors.setup(
          context -> {
            writeAs(Adapter.toClassic(context.getSelf()));
            return Behaviors.receiveMessage(
                message -> {
                  got(message);
                  return Behaviors.same();
                });
          });
    }

    void writeAs(ActorRef self) {
      var writes = CollectionConverters.asScala(List.of(write)).toSeq();
      journal.tell(new WriteMessages(writes, self, 1), self);
    }

    void got(Object answer) {
      String name = answer.getClass().getSimpleName();
      names.add(name);
      if (!name.startsWith("WriteMessages")) {
        answered.complete(List.copyOf(names));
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

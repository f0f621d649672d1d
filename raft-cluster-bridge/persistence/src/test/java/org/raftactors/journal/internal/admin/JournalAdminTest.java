package org.raftactors.journal.internal.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.journal.testing.JournalNodes.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.PrintStream;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.persistence.journal.EventSeq;
import org.apache.pekko.persistence.journal.ReadEventAdapter;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.protobufv3.internal.ByteString;
import org.apache.pekko.remote.ContainerFormats;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.fixtures.Certificates;
import org.raftactors.journal.JournalAdmin;
import org.raftactors.journal.StaleWriterException;
import org.raftactors.journal.testing.Entity;
import org.raftactors.journal.testing.JournalNodes;

/** The program for operators, with the configuration of a running node or client. */
class JournalAdminTest {

  /** An event in JSON. */
  public record Paid(BigDecimal amount, Instant at, String note) {}

  /** An event in CBOR, which its adapter makes two events of. */
  public record Moved(String from, String to) {}

  /** An event with a serializer of its own, which cannot read a negative number. */
  public static final class Counted {
    final int count;

    Counted(int count) {
      this.count = count;
    }
  }

  /** Writes one byte. */
  public static final class CountSerializer extends SerializerWithStringManifest {
    @Override
    public int identifier() {
      return 7002;
    }

    @Override
    public String manifest(Object value) {
      return "count";
    }

    @Override
    public byte[] toBinary(Object value) {
      return new byte[] {(byte) ((Counted) value).count};
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
      if (bytes[0] < 0) {
        throw new NotSerializableException("negative");
      }
      return new Counted(bytes[0]);
    }
  }

  /** Splits an event. */
  public static final class Splitter implements ReadEventAdapter {
    @Override
    public EventSeq fromJournal(Object event, String manifest) {
      return EventSeq.create(((Moved) event).from(), ((Moved) event).to());
    }
  }

  record Run(int status, String out, String err) {}

  private static final String APPLICATION =
      """
      pekko.actor {
        serializers.count = "HERE$CountSerializer"
        serialization-bindings {
          "HERE$Paid" = jackson-json, "HERE$Moved" = jackson-cbor, "HERE$Counted" = count
        }
      }
      pekko.serialization.jackson.serialization-features.INDENT_OUTPUT = on
      raft-actors.persistence.replicated.journal {
        event-adapters.split = "HERE$Splitter"
        event-adapter-bindings { "HERE$Moved" = split }
      }
      """
          .replace("HERE", JournalAdminTest.class.getName());

  @TempDir Path directory;

  @Test
  void help_listsAllCommands_withoutLoadingTheConfiguration() throws InterruptedException {
    Config none = ConfigFactory.empty();

    assertThat(run(none, "--help").out()).contains(" events ", " erase ", " backup ", " explain ");
    assertThat(run(none, "events", "--help").out()).contains("--from NUMBER", "--system NAME");
    assertThat(run(none, "erase"))
        .matches(run -> run.status() == 2 && run.err().contains("erase needs one ID"));
  }

  @Test
  void command_namesWhatTheConfigurationLacks() throws InterruptedException {
    Config defaults = ConfigFactory.load();

    assertThat(run(defaults, "events", "a").err()).contains("--system");
    assertThat(run(defaults, "events", "a", "--system", "shop"))
        .matches(run -> run.status() == 1 && run.err().contains("initial-nodes"));
  }

  @Test
  @Tag("release")
  @Tag("nodes")
  void events_areReadable_withEverySerializer() throws InterruptedException {
    var protobuf =
        ContainerFormats.SelectionEnvelope.newBuilder()
            .setEnclosedMessage(ByteString.copyFromUtf8("abc"))
            .setSerializerId(3)
            .addPattern(
                ContainerFormats.Selection.newBuilder()
                    .setType(ContainerFormats.PatternType.PARENT)
                    .setMatcher("m"))
            .build();
    var paid = new Paid(new BigDecimal("100.00"), Instant.EPOCH, "für\nsie");
    try (JournalNodes nodes = JournalNodes.alone(1, APPLICATION)) {
      Entity entity = new Entity(nodes.system(1), "T|a");
      await(entity.persist("gone", new Tagged(paid, Set.of("red")), new Moved("x", "y")));
      await(entity.persist(protobuf, new Counted(-1), new Counted(7)));
      await(entity.deleteTo(1));

      Run run = run(nodes.system(1).settings().config(), "events", "T|a", "--system", "journal");

      assertThat(run.out().replaceAll("\"timestamp\":\"20[^\"]+Z\",", "").replace('"', '\''))
          .isEqualTo(
              """
              {'sequenceNr':2,'tags':['red'],'type':'HERE$Paid','event':{'amount':100.00,'at':'1970-01-01T00:00:00Z','note':'für\\nsie'}}
              {'sequenceNr':3,'tags':[],'type':'HERE$Moved','event':{'from':'x','to':'y'},'adapted':[{'type':'java.lang.String','event':'x'},{'type':'java.lang.String','event':'y'}]}
              {'sequenceNr':4,'tags':[],'type':'org.apache.pekko.remote.ContainerFormats$SelectionEnvelope','event':{'enclosedMessage':'YWJj','serializerId':3,'pattern':[{'type':'PARENT','matcher':'m'}]}}
              {'sequenceNr':5,'tags':[],'error':'java.io.NotSerializableException: negative','serializerId':7002,'serializerManifest':'count','base64':'/w=='}
              {'sequenceNr':6,'tags':[],'type':'HERE$Counted','event':{'count':7}}
              """
                  .replace("HERE", JournalAdminTest.class.getName()));
      assertThat(run.err()).contains("up to 1 are deleted", "1 of the events cannot be read");
      assertThat(run.status()).isEqualTo(1);
    }
  }

  @Test
  @Tag("release")
  @Tag("nodes")
  void commands_reachTheModeBeside_withTheSettingsOfANodeOrAClient() throws InterruptedException {
    try (JournalNodes nodes = JournalNodes.beside(1, "")) {
      Config node = nodes.system(1).settings().config();
      Config client =
          ConfigFactory.parseString("pekko.cluster.seed-nodes = [\"pekko://journal@127.0.0.1:1\"]")
              .withFallback(nodes.client("").settings().config());
      Entity running = new Entity(nodes.system(1), "a");
      await(running.persistEach(Collections.nCopies(2500, "item")));

      assertThat(run(client, "events", "a", "--from", "2", "--to", "2400").out().lines())
          .hasSize(2399)
          .last()
          .asString()
          .startsWith("{\"sequenceNr\":2400,");
      assertThat(run(client, "erase", "b"))
          .matches(run -> run.status() == 1 && run.err().contains("no events, snapshots or state"));
      assertThat(run(node, "erase", "a", "--system", "journal").status()).isZero();

      assertThat(run(client, "events", "a"))
          .isEqualTo(new Run(0, "", "journal-admin: the events of 'a' up to 2501 are deleted\n"));
      assertThatThrownBy(() -> await(running.persist("more")))
          .hasCauseInstanceOf(StaleWriterException.class);
    }
  }

  @Test
  @Tag("release")
  @Tag("nodes")
  void events_useTheCertificateOfANodeAndNameAWrongSystem() throws InterruptedException {
    String tls =
        "include required(classpath(\"raft-guest-tls.conf\"))\n"
            + new Certificates(directory).issue("n1")
            + "\npekko.coordinated-shutdown.phases.actor-system-terminate.timeout = 5s";
    try (JournalNodes nodes = JournalNodes.alone(1, tls)) {
      Config node = nodes.system(1).settings().config();
      Config hasty = ConfigFactory.parseString("raft-actors.persistence.replicated.deadline = 1s");
      await(new Entity(nodes.system(1), "a").persist("1"));

      assertThat(run(node, "events", "a", "--system", "journal").out()).contains("\"event\":\"1\"");
      assertThat(run(hasty.withFallback(node), "events", "a", "--system", "other"))
          .matches(run -> run.status() == 1 && run.err().contains("is named 'other'"));
    }
  }

  @Test
  @Tag("release")
  @Tag("nodes")
  void program_namesTheMissingArtifact() throws IOException, InterruptedException {
    String classPath =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .filter(entry -> !entry.matches(".*(/admin/target/|/raft-cluster-admin|picocli).*"))
            .collect(Collectors.joining(File.pathSeparator));
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Path err = directory.resolve("err");

    Process program =
        new ProcessBuilder(java, "-cp", classPath, JournalAdmin.class.getName(), "--help")
            .redirectError(err.toFile())
            .start();

    assertThat(program.waitFor()).isEqualTo(1);
    assertThat(Files.readString(err)).contains("lacks org.raftactors:raft-cluster-admin");
  }

  static Run run(Config settings, String... arguments) throws InterruptedException {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    var tool =
        new JournalTool(
            () -> settings, new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));
    return new Run(tool.run(List.of(arguments)), out.toString(UTF_8), err.toString(UTF_8));
  }
}

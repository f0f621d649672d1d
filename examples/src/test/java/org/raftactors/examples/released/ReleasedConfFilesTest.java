package org.raftactors.examples.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.fixtures.Await.get;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.fixtures.RecordSamples;
import org.raftactors.testkit.ports.FreePorts;

/** An application that has copied the whole configuration files of a release goes on working. */
@Tag("long")
class ReleasedConfFilesTest {

  private static final String NAMES = "raft-actors.cbor-names";
  private static final Config DEFAULTS = ConfigFactory.defaultReference();
  private static final Pattern OWN_CLASS =
      Pattern.compile("org\\.raftactors(\\.[a-z]\\w*)*\\.[A-Z][\\w$]*");

  private static List<String> formatsWithoutCopies = List.of();

  @TempDir private Path copies = Path.of("");
  @TempDir private Path data = Path.of("");

  @BeforeAll
  static void describeTodaysFormats() throws Exception {
    formatsWithoutCopies = formats();
    assertThat(formatsWithoutCopies).hasSizeGreaterThan(80);
  }

  /** The last start reads the notes that the node has written with the copies. */
  @ParameterizedTest
  @ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  void node_continuesFromItsData_withTheFilesOfItsRelease(String release) throws Exception {
    unpack("data-" + release + ".zip");
    try (var copied = new CopiedSettings(release, copies);
        TicketNode node = new TicketNode(data)) {
      assertThat(copied.files()).contains(copies.resolve("raft-node.conf"));
      assertThat(node.take("meat")).isEqualTo(4);
    }
    try (TicketNode node = new TicketNode(data)) {
      assertThat(node.take("meat")).isEqualTo(5);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  void journal_continuesFromItsData_withTheFilesOfItsRelease(String release) throws Exception {
    unpack("journal-data-" + release + ".zip");
    try (var copied = new CopiedSettings(release, copies);
        var shop = new ReleasedShop(FreePorts.find(1), 1, data.resolve("n1"), false)) {
      assertThat(copied.files()).contains(copies.resolve("raft-persistence.conf"));
      assertThat(shop.add("alice", "z")).isEqualTo("a,b,c,d,e,f,g,h,i,z,");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  void everyMessage_keepsItsNameAndItsBytes_withTheFilesOfARelease(String release)
      throws Exception {
    try (var copied = new CopiedSettings(release, copies)) {
      assertThat(ConfigFactory.load(copied).getValue("raft-actors.node.partitions").origin().url())
          .as("the copies are in use")
          .isEqualTo(copies.resolve("application.conf").toUri().toURL());
      assertThat(formats()).containsExactlyElementsOf(formatsWithoutCopies);
    }
  }

  /** This also covers the files for guests, for clients and for TLS. */
  @ParameterizedTest
  @ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  void everyClassThatAFileNames_isStillThere(String release) throws Exception {
    try (var copied = new CopiedSettings(release, copies)) {
      List<String> classes = new ArrayList<>();
      for (Path file : copied.files()) {
        Config settings = ConfigFactory.parseFile(file.toFile()).withoutPath(NAMES);
        String text = settings.root().render(ConfigRenderOptions.concise());
        OWN_CLASS.matcher(text).results().map(MatchResult::group).forEach(classes::add);
      }
      assertThat(classes)
          .isNotEmpty()
          .allMatch(name -> copied.getResource(name.replace('.', '/') + ".class") != null);
    }
  }

  /** Writes the file of the next release: {@code -Dreleased.write=VERSION}. */
  @Test
  @EnabledIfSystemProperty(named = "released.write", matches = "[\\w.-]+")
  void nextRelease_isRecorded() throws Exception {
    CopiedSettings.record(System.getProperty("released.write"), copies);
  }

  private void unpack(String file) throws IOException {
    try (InputStream zip = Files.newInputStream(Released.file(file))) {
      Zip.unpack(zip, data);
    }
  }

  /**
   * Describes the serializer of each bound type, and a sample of each message in CBOR, under the
   * configuration of the context class loader.
   */
  private static List<String> formats() throws Exception {
    Config local = ConfigFactory.parseString("pekko.actor.provider = local");
    ActorSystem system = ActorSystem.create("copies", local.withFallback(ConfigFactory.load()));
    try {
      Serialization serialization = SerializationExtension.get(system);
      List<String> lines = new ArrayList<>();
      for (String type : section("pekko.actor.serialization-bindings").keySet()) {
        if (type.startsWith("org.raftactors.")) {
          lines.add(type + " " + serialization.serializerFor(Class.forName(type)).identifier());
        }
      }
      RecordSamples samples = new RecordSamples(Adapter.toTyped(system.deadLetters()));
      for (Map.Entry<String, Object> name : section(NAMES).entrySet()) {
        Object message = samples.of(Class.forName(name.getValue().toString()));
        lines.add(writeAndRead(serialization, name.getKey(), message));
      }
      return lines;
    } finally {
      system.terminate();
      get(system.getWhenTerminated());
    }
  }

  private static String writeAndRead(Serialization serialization, String name, Object message) {
    Serializer serializer = serialization.findSerializerFor(message);
    assertThat(Serializers.manifestFor(serializer, message)).isEqualTo(name);
    byte[] bytes = serialization.serialize(message).get();
    Object read = serialization.deserialize(bytes, serializer.identifier(), name).get();
    assertThat(read).hasSameClassAs(message);
    assertThat(serialization.serialize(read).get()).as(name).isEqualTo(bytes);
    return name + " " + serializer.identifier() + " " + HexFormat.of().formatHex(bytes);
  }

  private static Map<String, Object> section(String path) {
    return new TreeMap<>(DEFAULTS.getObject(path).unwrapped());
  }
}

package org.raftactors.cluster.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.internal.runtime.explain.FactsFormat;
import org.raftactors.cluster.internal.runtime.explain.NodeFacts;
import org.raftactors.fixtures.RecordSamples;

/**
 * All messages that travel as CBOR, and the facts of a node, stay readable in both directions. A
 * release records one sample of each, in which every field has a value, and the constants of the
 * enums in them. A line with a sample is a serializer's number, a manifest, and the bytes.
 *
 * <p>So a record may gain a primitive or an {@code Optional}, or lose one that is listed here.
 * Nothing else may change.
 */
class ReleasedFieldsTest {

  private static final ActorTestKit KIT = ActorTestKit.create("released");
  private static final Serialization SERIALIZATION =
      SerializationExtension.get(Adapter.toClassic(KIT.system()));
  private static final CBORMapper CBOR = new CBORMapper();
  private static final HexFormat HEX = HexFormat.of();

  /** Stands for the serializer of the facts, which travel in parts of other messages. */
  private static final String FACTS = "facts";

  /** The fields that release 0.8.0 needs only beside older nodes, and reads as absent. */
  private static final Pattern DROPPED =
      Pattern.compile(
          ".*(NodeNotes\\.upgraded.*|Introduction\\.(refusalOfParts|reachableLevel|.*\\.plain)"
              + "|\\.life\\.recording\\.obstacle)");

  /** Only a client of release 0.8.0 sends this message, and it needs no answer. */
  private static final String ONLY_READ = "MapMessage$Raise ";

  /** Only that client is sent this answer. */
  private static final String ONLY_FOR_THAT_CLIENT = "MapMessage$Permission ";

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @ParameterizedTest
  @ValueSource(strings = "0.8.0")
  void releasedMessage_keepsItsNameAndAllItsFields_whenItIsReadAndWritten(String release)
      throws IOException {
    List<String> lines = Files.readAllLines(file("fields", release));
    assertThat(lines).hasSizeGreaterThan(60);
    for (String line : lines) {
      if (line.contains(ONLY_READ)) {
        assertThat(read(line)).isNotNull();
      } else if (!line.contains(ONLY_FOR_THAT_CLIENT)) {
        var released = new TreeMap<>(fields(line));
        released.keySet().removeIf(DROPPED.asMatchPredicate());
        assertThat(fields(line(read(line)))).containsAllEntriesOf(released);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = "0.8.0")
  void enumsOfMessages_haveExactlyTheirReleasedConstants(String release) throws Exception {
    assertThat(constants())
        .as("a released node refuses a message with another constant; add a field instead")
        .containsAll(Files.readAllLines(file("constants", release)));
  }

  /** Writes the files of the next release: {@code -Dreleased.write=VERSION}. */
  @Test
  @EnabledIfSystemProperty(named = "released.write", matches = "[\\w.-]+")
  void nextRelease_isRecorded() throws Exception {
    var ref = ActorRefResolver.get(KIT.system()).resolveActorRef("pekko://released/user/asker#7");
    List<String> lines = new ArrayList<>();
    for (Class<?> type : messages()) {
      lines.add(line(new RecordSamples(ref).of(type)));
    }
    String version = System.getProperty("released.write");
    Files.write(file("fields", version), lines);
    Files.write(file("constants", version), constants());
  }

  private static List<Class<?>> messages() throws ClassNotFoundException {
    List<Class<?>> types = new ArrayList<>(List.of(NodeFacts.class));
    var names = KIT.system().settings().config().getObject("raft-actors.cbor-names").unwrapped();
    for (Object type : new TreeMap<>(names).values()) {
      types.add(Class.forName(type.toString()));
    }
    return types;
  }

  /** Returns a line for each field that holds an enum. */
  private static Set<String> constants() throws ClassNotFoundException {
    Set<String> lines = new TreeSet<>();
    messages().forEach(type -> addConstants(type.getSimpleName(), type, lines));
    return lines;
  }

  private static void addConstants(String path, Type type, Set<String> lines) {
    if (type instanceof ParameterizedType generic) {
      if (generic.getRawType().getTypeName().startsWith("java.")) {
        Stream.of(generic.getActualTypeArguments()).forEach(it -> addConstants(path, it, lines));
      }
    } else if (type instanceof Class<?> plain && plain.isEnum()) {
      var names = Stream.of(plain.getEnumConstants()).map(it -> ((Enum<?>) it).name());
      lines.add(path + " " + String.join(" ", names.sorted().toList()));
    } else if (type instanceof Class<?> plain && plain.isRecord()) {
      for (RecordComponent each : plain.getRecordComponents()) {
        addConstants(path + "." + each.getName(), each.getGenericType(), lines);
      }
    }
  }

  private static String line(Object message) {
    if (message instanceof NodeFacts facts) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      FactsFormat.write(facts).forEach(bytes::writeBytes);
      return FACTS + " NodeFacts " + HEX.formatHex(bytes.toByteArray());
    }
    Serializer serializer = SERIALIZATION.findSerializerFor(message);
    String manifest = Serializers.manifestFor(serializer, message);
    String bytes = HEX.formatHex(SERIALIZATION.serialize(message).get());
    return serializer.identifier() + " " + manifest + " " + bytes;
  }

  private static Object read(String line) {
    String[] parts = line.split(" ", -1);
    byte[] bytes = HEX.parseHex(parts[2]);
    return parts[0].equals(FACTS)
        ? FactsFormat.read(List.of(bytes))
        : SERIALIZATION.deserialize(bytes, Integer.parseInt(parts[0]), parts[1]).get();
  }

  /** Returns the values in a line, by the serializer, the manifest and the path of their fields. */
  private static Map<String, JsonNode> fields(String line) throws IOException {
    String[] parts = line.split(" ", -1);
    InputStream bytes = new ByteArrayInputStream(HEX.parseHex(parts[2]));
    Map<String, JsonNode> fields = new TreeMap<>();
    try (InputStream cbor = parts[0].equals(FACTS) ? new GZIPInputStream(bytes) : bytes) {
      addFields(parts[0] + " " + parts[1], CBOR.readTree(cbor), fields);
    }
    return fields;
  }

  private static void addFields(String path, JsonNode value, Map<String, JsonNode> fields) {
    if (value.isObject()) {
      fields.put(path, CBOR.createObjectNode());
      value.properties().forEach(it -> addFields(path + "." + it.getKey(), it.getValue(), fields));
    } else if (value.isArray()) {
      for (int i = 0; i < value.size(); i++) {
        addFields(path + "[" + i + "]", value.get(i), fields);
      }
    } else {
      fields.put(path, value);
    }
  }

  private static Path file(String list, String release) {
    return Path.of("src/test/resources/released", list + "-" + release + ".txt");
  }
}

package org.raftactors.cluster.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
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
import org.raftactors.cluster.internal.map.bootstrap.Greeting;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.bootstrap.RecordEvent;
import org.raftactors.cluster.internal.map.bootstrap.RestoredAt;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.support.formation.ClusterView;

/**
 * Messages and notes of nodes of released versions are read as what they was. Each line of a file
 * is a serializer's number, a manifest, and the bytes.
 */
class ReleasedNodeMessagesTest {

  private static final ActorTestKit KIT = ActorTestKit.create();

  private static final Serialization SERIALIZATION =
      SerializationExtension.get(Adapter.toClassic(KIT.system()));

  private static final NodeRecord RECORD =
      new NodeRecord("cluster-1", 8, Map.of("a", "store-a", "b", "store-b"), "");

  private static final List<Object> SAMPLES =
      List.of(
          new NodeCommand.Hello(
              1,
              "b",
              -5,
              77,
              true,
              new Greeting(
                  "a", "store-a", List.of("a", "b"), 8, Optional.of(RECORD), true, false, ""),
              new ClusterView(ClusterView.Standing.MEMBER, "a@1#7", List.of("a@1#7", "b@2#8"), 12),
              Optional.empty()),
          new NodeCommand.Hello(
              1,
              "a",
              Long.MAX_VALUE,
              0,
              false,
              new Greeting(
                  "b", "store-b", List.of("a", "b"), 1, Optional.empty(), false, false, "o"),
              new ClusterView(ClusterView.Standing.NONE, "b@2#8", List.of(), 0),
              Optional.empty()),
          new RecordEvent.Prepared(1, "a", RECORD),
          new RecordEvent.Activated(1, "cluster-1"),
          new RecordEvent.Restored(
              2, "cluster-1", Map.of(1L, new RestoredAt(7, 2), 2L, new RestoredAt(9, 3))));

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
  void releasedMessages_areReadAsBefore(String release) throws Exception {
    List<String> lines = lines(release);
    for (int i = 0; i < lines.size(); i++) {
      String[] parts = lines.get(i).split(" ", -1);
      byte[] bytes = HexFormat.of().parseHex(parts[2]);
      assertThat(SERIALIZATION.deserialize(bytes, Integer.parseInt(parts[0]), parts[1]).get())
          .isEqualTo(SAMPLES.get(i));
    }
  }

  /**
   * A node of the last release knows the message by its name, and its store keeps that for ever.
   */
  @Test
  void releasedMessages_keepTheirNames() throws Exception {
    assertThat(write().stream().map(ReleasedNodeMessagesTest::name))
        .containsAll(lines("0.8.0").stream().map(ReleasedNodeMessagesTest::name).toList());
  }

  /** The defaults of release 0.2.0 name the class of hellos in a package that it has left. */
  @Test
  void hello_keepsItsName_withTheReleasedDefaultWrittenOut() {
    String name = "org.raftactors.cluster.router.NodeCommand$Hello";
    ActorTestKit kit =
        ActorTestKit.create(
            ConfigFactory.parseString(
                "raft-actors.cbor-names.\"%s\" = \"%s\""
                    .formatted(name, "org.raftactors.cluster.internal.node.NodeCommand$Hello")));
    try {
      Object hello = SAMPLES.get(0);
      Serialization serialization = SerializationExtension.get(Adapter.toClassic(kit.system()));
      Serializer serializer = serialization.findSerializerFor(hello);
      assertThat(Serializers.manifestFor(serializer, hello)).isEqualTo(name);
      assertThat(
              serialization
                  .deserialize(serializer.toBinary(hello), serializer.identifier(), name)
                  .get())
          .isEqualTo(hello);
    } finally {
      kit.shutdownTestKit();
    }
  }

  /** Release 0.2.0 has written these bytes. It ignores the fields that were added since. */
  @Test
  void joinRequestWithoutExpectations_hasTheReleasedBytes() {
    String name = "org.raftactors.cluster.node.NodeCommand$JoinRequest";
    String released =
        "bf6776657273696f6e01646e6f6465626e346573746f726562733464686f737462683464706f727404"
            + "656c6576656c03687265706c61636573626e3267636c7573746572f6647a6f6e65617aff";
    Object request =
        new NodeCommand.JoinRequest(
            1, "n4", "s4", "h4", 4, 3, "n2", Optional.empty(), Optional.of("z"));
    int serializer = SERIALIZATION.findSerializerFor(request).identifier();

    assertThat(line(request)).isEqualTo(serializer + " " + name + " " + released);
    assertThat(SERIALIZATION.deserialize(HexFormat.of().parseHex(released), serializer, name).get())
        .isEqualTo(request);
  }

  private static String name(String line) {
    return line.substring(0, line.lastIndexOf(' '));
  }

  /** Writes the file of the next release: {@code -Dreleased.write=VERSION}. */
  @Test
  @EnabledIfSystemProperty(named = "released.write", matches = "[\\w.-]+")
  void nextRelease_isRecorded() throws Exception {
    String version = System.getProperty("released.write");
    Files.write(Path.of("src/test/resources/released/node-messages-" + version + ".txt"), write());
  }

  private static List<String> write() {
    return SAMPLES.stream().map(ReleasedNodeMessagesTest::line).toList();
  }

  private static String line(Object sample) {
    Serializer serializer = SERIALIZATION.findSerializerFor(sample);
    return serializer.identifier()
        + " "
        + Serializers.manifestFor(serializer, sample)
        + " "
        + HexFormat.of().formatHex(serializer.toBinary(sample));
  }

  private static List<String> lines(String release) throws Exception {
    String file = "/released/node-messages-" + release + ".txt";
    try (InputStream stream =
        Objects.requireNonNull(ReleasedNodeMessagesTest.class.getResourceAsStream(file), file)) {
      return new String(stream.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }
}

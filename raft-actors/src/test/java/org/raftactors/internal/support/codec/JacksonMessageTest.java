package org.raftactors.internal.support.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.typesafe.config.ConfigFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.apache.pekko.serialization.jackson.JacksonMigration;
import org.apache.pekko.serialization.jackson.JacksonObjectMapperFactory;
import org.apache.pekko.serialization.jackson.JacksonObjectMapperProviderSetup;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.RangeChange;
import org.raftactors.codec.LazyJackson;
import org.raftactors.internal.commands.stream.FollowedEntry;
import org.raftactors.internal.commands.stream.FollowedOutcomes;
import org.raftactors.internal.commands.stream.FollowedPage;
import org.raftactors.internal.core.reshape.Span;
import org.raftactors.internal.support.requests.ReshapeResult;

/** Messages that go by Pekko's serializer with Jackson can grow. */
class JacksonMessageTest {

  /** One field of each kind that the project's messages have. */
  record Hello(
      String node,
      long incarnation,
      Duration since,
      Instant at,
      Optional<String> name,
      Map<String, List<Integer>> partitions,
      ActorRef<String> replyTo)
      implements JacksonMessage {}

  /** As a later release would have it. */
  record Small(String node, int weight, Optional<String> zone) implements JacksonMessage {}

  record Jsonable(String text) {}

  /** The present place of a class that was released as {@code old.Name}. */
  record Moved(String text) implements JacksonMessage {}

  /** Of the second version of {@link Moved}. */
  static final class MovedMigration extends JacksonMigration {
    @Override
    public int currentVersion() {
      return 2;
    }

    @Override
    public JsonNode transform(int fromVersion, JsonNode json) {
      return ((ObjectNode) json).put("text", json.get("text").asText() + fromVersion);
    }
  }

  private static ActorTestKit kit;
  private static Serialization serialization;

  /** An application's factory makes the mappers of all bindings. */
  private static final class WithoutEmptyFields extends JacksonObjectMapperFactory {
    @Override
    public ObjectMapper newObjectMapper(String binding, JsonFactory format) {
      return super.newObjectMapper(binding, format)
          .setDefaultPropertyInclusion(JsonInclude.Include.NON_EMPTY);
    }
  }

  @BeforeAll
  static void start() {
    kit =
        ActorTestKit.create(
            ConfigFactory.parseString(
                    """
                    pekko.actor.serialization-bindings."%s" = jackson-json
                    raft-actors.cbor-names."old.Name" = "%s"
                    pekko.serialization.jackson.raft-actors-jackson.migrations."%s" = "%s"
                    """
                        .formatted(
                            Jsonable.class.getName(),
                            Moved.class.getName(),
                            Moved.class.getName(),
                            MovedMigration.class.getName()))
                .withFallback(ConfigFactory.load()));
    serialization = SerializationExtension.get(Adapter.toClassic(kit.system()));
  }

  @AfterAll
  static void stop() {
    kit.shutdownTestKit();
  }

  private static Object read(Class<?> type, Map<String, ?> fields) throws Exception {
    return ((SerializerWithStringManifest) serialization.serializerFor(type))
        .fromBinary(new CBORMapper().writeValueAsBytes(fields), type.getName());
  }

  @Test
  void records_comeBack_withFieldsOfAllKinds() {
    Hello hello =
        new Hello(
            "n1",
            7,
            Duration.ofMillis(1500),
            Instant.parse("2026-12-18T10:00:00.123456789Z"),
            Optional.of("one"),
            Map.of("1", List.of(1, 2)),
            kit.<String>createTestProbe().getRef());
    kit.serializationTestKit().verifySerialization(hello, true);
  }

  @Test
  void newFields_areIgnoredByOldReadersAndEmptyForNewOnes() throws Exception {
    assertThat(read(Small.class, Map.of("node", "n1", "weight", 2, "later", List.of(1))))
        .isEqualTo(new Small("n1", 2, Optional.empty()));
    assertThat(read(Small.class, Map.of("node", "n1")))
        .isEqualTo(new Small("n1", 0, Optional.empty()));
  }

  @Test
  void messages_keepTheirRules_whenTheApplicationHasOthers() throws Exception {
    record Notes(String reason, List<Long> starts) implements JacksonMessage {}
    String own =
        """
        pekko.serialization.jackson {
          serialization-features.WRITE_EMPTY_JSON_ARRAYS = off
          deserialization-features.FAIL_ON_MISSING_CREATOR_PROPERTIES = on
          deserialization-features.FAIL_ON_NULL_FOR_PRIMITIVES = on
        }
        pekko.actor.serialization-bindings."%s" = jackson-json
        """;
    var settings = ConfigFactory.parseString(own.formatted(Jsonable.class.getName()));
    var setup =
        ActorSystemSetup.create(
            BootstrapSetup.create(ConfigFactory.load(settings)),
            JacksonObjectMapperProviderSetup.create(new WithoutEmptyFields()));
    var host = ActorTestKit.create(ActorSystem.create(Behaviors.empty(), "host", setup));
    try {
      Serialization shared = SerializationExtension.get(Adapter.toClassic(host.system()));
      var serializer = (SerializerWithStringManifest) shared.serializerFor(Small.class);
      byte[] older = new CBORMapper().writeValueAsBytes(Map.of("node", "n1"));

      host.serializationTestKit().verifySerialization(new Notes("", List.of()), true);
      assertThat(serializer.fromBinary(older, Small.class.getName()))
          .isEqualTo(new Small("n1", 0, Optional.empty()));
      assertThat(shared.serialize(new Jsonable("")).get()).asString().isEqualTo("{}");
    } finally {
      host.shutdownTestKit();
    }
  }

  @Test
  void missingField_isRefusedByName() {
    assertThatThrownBy(() -> read(Small.class, Map.of("weight", 1))).hasMessageContaining("node");
  }

  @Test
  void movedClass_keepsItsNameAndVersion() throws Exception {
    SerializerWithStringManifest serializer =
        (SerializerWithStringManifest) serialization.findSerializerFor(new Moved("a"));
    byte[] bytes = serializer.toBinary(new Moved("a"));
    assertThat(serializer.manifest(new Moved("a"))).isEqualTo("old.Name#2");
    assertThat(serializer.fromBinary(bytes, "old.Name#2")).isEqualTo(new Moved("a"));
    assertThat(serializer.fromBinary(bytes, "old.Name")).isEqualTo(new Moved("a1"));
  }

  /** Pekko's reference.conf has serializers that make their mappers with each start. */
  @Test
  void pekkosSerializers_work_withoutMappersAtTheStart() throws Exception {
    assertThat(List.of(31, 32, 33))
        .allSatisfy(
            id ->
                assertThat(serialization.serializerByIdentity().apply(id))
                    .isInstanceOf(LazyJackson.class));
    byte[] json = serialization.serialize(new Jsonable("a")).get();
    assertThat(new String(json, StandardCharsets.UTF_8)).isEqualTo("{\"text\":\"a\"}");
    assertThat(serialization.deserialize(json, Jsonable.class).get()).isEqualTo(new Jsonable("a"));
  }

  @Test
  void outcomes_comeBack() {
    var outcomes =
        Optional.of(new FollowedOutcomes(Arrays.asList(null, "payer"), new byte[] {2, 7}));
    var entry = new FollowedEntry(9, 1, 5, List.of(), List.of(), 3, Optional.empty(), outcomes);
    var page = new FollowedPage(1, FollowedPage.Outcome.READ, 9, 1, List.of(entry), 3);
    var serializer = (SerializerWithStringManifest) serialization.findSerializerFor(page);
    Object read =
        serialization
            .deserialize(
                serializer.toBinary(page), serializer.identifier(), serializer.manifest(page))
            .get();
    assertThat(read).usingRecursiveComparison().isEqualTo(page);
  }

  @Test
  void changesOfTheRange_comeBack() {
    Optional<RangeChange> change =
        Optional.of(
            new RangeChange(
                RangeChange.Kind.ABSORBED,
                Samples.token(),
                Optional.of(new PartitionId(7)),
                Optional.of(new Span(3, 5, -1)),
                2));
    FollowedEntry entry =
        new FollowedEntry(9, 1, 5, List.of(), List.of(), 3, change, Optional.empty());
    for (Object message :
        List.of(
            new FollowedPage(1, FollowedPage.Outcome.READ, 9, 1, List.of(entry), 3),
            new ReshapeResult.Decided(2, true),
            new ReshapeResult.InProgress(),
            new ReshapeResult.NotLeader(Optional.of(Samples.TWO)),
            new ReshapeResult.Refused("sealed"))) {
      var serializer = (SerializerWithStringManifest) serialization.findSerializerFor(message);
      assertThat(
              serialization
                  .deserialize(
                      serializer.toBinary(message),
                      serializer.identifier(),
                      serializer.manifest(message))
                  .get())
          .isEqualTo(message);
    }
  }
}

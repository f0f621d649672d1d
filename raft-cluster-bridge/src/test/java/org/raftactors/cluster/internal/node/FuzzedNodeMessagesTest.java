package org.raftactors.cluster.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.internal.map.bootstrap.Greeting;
import org.raftactors.cluster.internal.map.bootstrap.NodeMessage;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.bootstrap.RecordEvent;
import org.raftactors.cluster.internal.map.bootstrap.RestoredAt;
import org.raftactors.cluster.internal.map.rollback.KnownMark;
import org.raftactors.cluster.internal.map.rollback.NodeNotes;
import org.raftactors.cluster.internal.map.rollback.StoreMark;
import org.raftactors.cluster.internal.map.rollback.StoreNews;
import org.raftactors.cluster.internal.map.rollback.StoreStart;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.cluster.internal.operations.backup.LendingMessage;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.support.formation.ClusterView;
import org.raftactors.cluster.internal.support.settings.Roster;
import org.raftactors.internal.support.codec.DecodeException;
import org.raftactors.testkit.fuzz.DecoderFuzz;

/**
 * Messages and notes of nodes, damaged: each is refused or read without harm, at a bounded cost.
 * {@code -Dfuzz.seed=N -Dfuzz.cases=N} for other cases and more.
 */
@Tag("long")
class FuzzedNodeMessagesTest {

  private static final long SEED = Long.getLong("fuzz.seed", 20261121);
  private static final int CASES = Integer.getInteger("fuzz.cases", 3_000);

  private static final NodeRecord RECORD =
      new NodeRecord("cluster-1", 8, Map.of("a", "store-a", "b", "store-b", "c", "store-c"), "");
  private static final Greeting GREETING =
      new Greeting("a", "store-a", List.of("a", "b", "c"), 8, Optional.of(RECORD), true, false, "");
  private static final Greeting NEWCOMER =
      new Greeting("b", "store-b", List.of("a", "b"), 1, Optional.empty(), false, false, "");

  private static final KnownMark KNOWN =
      new KnownMark("b", "store-b", new StoreMark(3, -9, 120), "pekko://x@b:2");
  private static final StoreNews NEWS =
      new StoreNews(
          "pekko://x@a:1",
          List.of(new StoreStart(1, 5, 0), new StoreStart(2, 6, 40)),
          77,
          Optional.of(KNOWN),
          Optional.of(new StoreNews.OtherRun(8, "pekko://x@c:3")),
          Optional.of(new StoreMark(2, 6, 41)),
          11,
          -12);

  private static ActorTestKit kit;

  @BeforeAll
  static void start() {
    kit = ActorTestKit.create();
  }

  @AfterAll
  static void stop() {
    kit.shutdownTestKit();
  }

  @Test
  void damagedHellos_areRefusedOrReadWithoutHarm() throws Exception {
    ClusterView member =
        new ClusterView(ClusterView.Standing.MEMBER, "a@1#7", List.of("a@1#7", "b@2#8"), 12);
    ClusterView none = new ClusterView(ClusterView.Standing.NONE, "b@2#8", List.of(), 0);
    fuzz(
        List.of(
            new NodeCommand.Hello(1, "b", -5, 77, true, GREETING, member, Optional.of(NEWS)),
            new NodeCommand.Hello(
                1, "a", Long.MAX_VALUE, 0, false, NEWCOMER, none, Optional.empty())));
  }

  @Test
  void damagedRecordEvents_areRefusedOrReadWithoutHarm() throws Exception {
    fuzz(List.of(new RecordEvent.Prepared(1, "a", RECORD)));
    fuzz(List.of(new RecordEvent.Activated(1, "cluster-1")));
    RestoredAt at = new RestoredAt(7, 2);
    fuzz(List.of(new RecordEvent.Restored(2, "cluster-1", Map.of(1L, at, 2L, at))));
  }

  @Test
  void damagedSnapshotMessages_areRefusedOrReadWithoutHarm() throws Exception {
    fuzz(
        List.of(
            new LendingMessage.Lent(9_000, ByteBuffer.wrap(new byte[] {1, 2, 3}), "", false),
            new LendingMessage.Lent(-1, ByteBuffer.allocate(0), "NO_LEADER", true)));
  }

  @Test
  void notes_areReadAsWritten_withFieldsOfALaterVersion() throws Exception {
    NodeNotes notes =
        new NodeNotes(
            1,
            List.of(new StoreStart(1, 5, 0)),
            List.of(KNOWN),
            true,
            List.of(7L),
            "x",
            Optional.empty(),
            Optional.empty());
    SerializerWithStringManifest serializer = serializerOf(NodeNotes.class);
    CBORMapper mapper = new CBORMapper();
    ObjectNode tree = (ObjectNode) mapper.readTree(serializer.toBinary(notes));
    tree.put("later", "news");
    assertThat(serializer.fromBinary(mapper.writeValueAsBytes(tree), serializer.manifest(notes)))
        .isEqualTo(notes);
  }

  /** Both ways: a hello of the version before, and one of a later version. */
  @Test
  void hellosOfOtherVersions_areRead() throws Exception {
    SerializerWithStringManifest serializer = serializerOf(NodeCommand.Hello.class);
    ClusterView none = new ClusterView(ClusterView.Standing.NONE, "b@2#8", List.of(), 0);
    NodeCommand.Hello whole =
        new NodeCommand.Hello(1, "a", 5, 7, false, NEWCOMER, none, Optional.of(NEWS));
    CBORMapper mapper = new CBORMapper();
    ObjectNode hello = (ObjectNode) mapper.readTree(serializer.toBinary(whole));
    hello.put("later", "news");
    ((ObjectNode) hello.get("stores")).putObject("more").put("number", 1);
    String manifest = NodeCommand.Hello.class.getName();
    assertThat(serializer.fromBinary(mapper.writeValueAsBytes(hello), manifest)).isEqualTo(whole);
    hello.remove("stores");
    assertThat(serializer.fromBinary(mapper.writeValueAsBytes(hello), manifest))
        .isEqualTo(new NodeCommand.Hello(1, "a", 5, 7, false, NEWCOMER, none, Optional.empty()));
  }

  /** However the positions were put together: what is compared or reproduced are bytes. */
  @Test
  void positionsOfARestoredRecord_areWrittenInOneOrder() throws Exception {
    SerializerWithStringManifest serializer = serializerOf(RecordEvent.Restored.class);
    List<Long> ids = LongStream.range(-20, 20).boxed().collect(Collectors.toList());
    Set<ByteBuffer> written = new HashSet<>();
    for (int i = 0; i < 20; i++) {
      Collections.shuffle(ids, new Random(i));
      Map<Long, RestoredAt> positions = new LinkedHashMap<>();
      ids.forEach(id -> positions.put(id, new RestoredAt(id, 2)));
      RecordEvent.Restored event = new RecordEvent.Restored(2, "cluster-1", positions);
      written.add(ByteBuffer.wrap(serializer.toBinary(event)));
    }
    assertThat(written).hasSize(1);
  }

  /** They stand beside the bytes in every store and message, wherever the classes are today. */
  @Test
  void namesOnDiskAndWire_areThoseOfEarlierVersions() throws Exception {
    ClusterView none = new ClusterView(ClusterView.Standing.NONE, "b@2#8", List.of(), 0);
    Map<String, Object> messages =
        Map.of(
            "bootstrap.RecordEvent$Prepared",
            new RecordEvent.Prepared(1, "a", RECORD),
            "bootstrap.RecordEvent$Activated",
            new RecordEvent.Activated(1, "cluster-1"),
            "bootstrap.RecordEvent$Restored",
            new RecordEvent.Restored(2, "cluster-1", Map.of()),
            "router.NodeCommand$Hello",
            new NodeCommand.Hello(1, "a", 5, 7, false, NEWCOMER, none, Optional.empty()),
            "bootstrap.NodeNotes",
            NodeNotes.NONE);
    for (Map.Entry<String, Object> each : messages.entrySet()) {
      String name = "org.raftactors.cluster." + each.getKey();
      Object message = each.getValue();
      SerializerWithStringManifest serializer = serializerOf(message.getClass());
      assertThat(serializer.manifest(message)).isEqualTo(name);
      assertThat(serializer.fromBinary(serializer.toBinary(message), name)).isEqualTo(message);
    }
  }

  /** For a while, notes were written under the present name of their class. */
  @Test
  void notes_areRead_withTheNameOfTheirClass() throws Exception {
    SerializerWithStringManifest serializer = serializerOf(NodeNotes.class);
    byte[] bytes = serializer.toBinary(NodeNotes.NONE);
    assertThat(
            serializer.fromBinary(bytes, "org.raftactors.cluster.internal.map.rollback.NodeNotes"))
        .isEqualTo(NodeNotes.NONE);
  }

  @Test
  void notes_areRead_withoutTheNodesInMoves() throws Exception {
    SerializerWithStringManifest serializer = serializerOf(NodeNotes.class);
    Whereabouts known =
        Whereabouts.of(
            ClusterMap.initial(
                new NodeRecord("c", 1, Map.of("a", "s"), ""),
                Roster.parse("nodes", List.of("a@a:1"))));
    NodeNotes notes =
        new NodeNotes(
            1, List.of(), List.of(), false, List.of(), "", Optional.empty(), Optional.of(known));
    CBORMapper mapper = new CBORMapper();
    ObjectNode older = (ObjectNode) mapper.readTree(serializer.toBinary(notes));
    assertThat(((ObjectNode) older.get("whereabouts")).remove("inMoves")).isNotNull();
    older.putObject("upgraded").put("a", 6); // Releases 0.5.0 to 0.8.0 write this field.

    assertThat(serializer.fromBinary(mapper.writeValueAsBytes(older), serializer.manifest(notes)))
        .isEqualTo(notes);
  }

  @Test
  void incompleteHellos_areRefused() throws Exception {
    SerializerWithStringManifest serializer = serializerOf(NodeCommand.Hello.class);
    ClusterView none = new ClusterView(ClusterView.Standing.NONE, "b@2#8", List.of(), 0);
    byte[] whole =
        serializer.toBinary(
            new NodeCommand.Hello(1, "a", 5, 7, false, NEWCOMER, none, Optional.empty()));
    CBORMapper mapper = new CBORMapper();
    for (String field : List.of("to", "greeting", "sight")) {
      ObjectNode hello = (ObjectNode) mapper.readTree(whole);
      hello.remove(field);
      byte[] bytes = mapper.writeValueAsBytes(hello);
      assertThatThrownBy(() -> serializer.fromBinary(bytes, NodeCommand.Hello.class.getName()))
          .isInstanceOf(DecodeException.class)
          .hasMessageContaining(field);
    }
  }

  private static SerializerWithStringManifest serializerOf(Class<?> type) throws Exception {
    return (SerializerWithStringManifest)
        SerializationExtension.get(Adapter.toClassic(kit.system())).serializerFor(type);
  }

  /** Nothing but what is documented may come out of decoding. */
  private static Object decoded(
      SerializerWithStringManifest serializer, byte[] bytes, String manifest) throws Exception {
    try {
      return serializer.fromBinary(bytes, manifest);
    } catch (IllegalArgumentException e) {
      throw new AssertionError(e);
    }
  }

  private static void fuzz(List<? extends NodeMessage> samples) throws Exception {
    SerializerWithStringManifest serializer = serializerOf(samples.get(0).getClass());
    String manifest = serializer.manifest(samples.get(0));
    int refused =
        DecoderFuzz.<Object>of(
                serializer::toBinary, bytes -> decoded(serializer, bytes, manifest), samples)
            .refusing(DecodeException.class)
            .refusing(IllegalArgumentException.class)
            .readingMoreThanItWrites()
            .run(SEED, CASES);
    assertThat(refused).isPositive();
  }
}

package org.raftactors.internal.support.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.SerializationExtension;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.Describe;
import org.raftactors.SnapshotResult;
import org.raftactors.TakeSnapshot;
import org.raftactors.TransferLeadership;

/** Which bytes become messages, and which do not. Damaged ones are the fuzz tests' matter. */
class CborSerializerTest {

  private static ActorTestKit kit;
  private static CborSerializer serializer;

  @BeforeAll
  static void start() throws Exception {
    kit = ActorTestKit.create();
    serializer =
        (CborSerializer)
            SerializationExtension.get(Adapter.toClassic(kit.system()))
                .serializerFor(TakeSnapshot.class);
  }

  @AfterAll
  static void stop() {
    kit.shutdownTestKit();
  }

  private static byte[] cbor(Map<String, ?> fields) throws Exception {
    return new CBORMapper().writeValueAsBytes(fields);
  }

  private static String text(ActorRef<?> ref) {
    return ActorRefResolver.get(kit.system()).toSerializationFormat(ref);
  }

  @Test
  void fieldsOfALaterVersion_areIgnored() throws Exception {
    ActorRef<SnapshotResult> ref = kit.<SnapshotResult>createTestProbe().getRef();
    byte[] bytes = cbor(Map.of("upToDate", true, "replyTo", text(ref), "later", Map.of("a", 1)));
    assertThat(serializer.fromBinary(bytes, TakeSnapshot.class.getName()))
        .isEqualTo(TakeSnapshot.upToDate(ref));
  }

  @Test
  void invalidRecord_isNotDecoded() throws Exception {
    String ref = text(kit.createTestProbe().getRef());
    byte[] bytes = cbor(Map.of("target", Map.of("value", 0), "replyTo", ref));
    assertThatThrownBy(() -> serializer.fromBinary(bytes, TransferLeadership.class.getName()))
        .isInstanceOf(DecodeException.class)
        .hasMessageContaining(TransferLeadership.class.getName());
  }

  @Test
  void badReferencesAndMissingFields_areRefused() throws Exception {
    String manifest = Describe.class.getName();
    for (Object replyTo : new Object[] {5, true, "", Map.of("a", 1), List.of("b")}) {
      byte[] bytes = cbor(Map.of("replyTo", replyTo));
      assertThatThrownBy(() -> serializer.fromBinary(bytes, manifest))
          .isInstanceOf(DecodeException.class)
          .hasMessageContaining(manifest);
    }
    assertThatThrownBy(() -> serializer.fromBinary(cbor(Map.of()), manifest))
        .isInstanceOf(DecodeException.class)
        .hasMessageContaining("replyTo");
  }

  /** The present place of a class that was released under another name. */
  record Moved(String text) {}

  @Test
  void movedClass_keepsItsNameBesideTheBytes() {
    String name = "old.Name";
    ActorTestKit moved =
        ActorTestKit.create(
            ConfigFactory.parseString(
                    """
                    raft-actors.cbor-names."%1$s" = "%2$s"
                    pekko.actor.serialization-bindings."%2$s" = raft-actors-cbor
                    """
                        .formatted(name, Moved.class.getName()))
                .withFallback(ConfigFactory.load()));
    try {
      CborSerializer serializer =
          (CborSerializer)
              SerializationExtension.get(Adapter.toClassic(moved.system()))
                  .findSerializerFor(new Moved("a"));
      assertThat(serializer.manifest(new Moved("a"))).isEqualTo(name);
      assertThat(serializer.fromBinary(serializer.toBinary(new Moved("a")), name))
          .isEqualTo(new Moved("a"));
    } finally {
      moved.shutdownTestKit();
    }
  }

  @Test
  void answers_comeBackUnchanged() {
    SnapshotResult.Stored stored = new SnapshotResult.Stored("s", 7, 3, 4096, "ab");
    List<Object> messages =
        List.of(
            new SnapshotResult.Taken(stored),
            new SnapshotResult.NothingNew(stored),
            new SnapshotResult.NotTaken(SnapshotResult.Reason.NO_LEADER, "later"),
            TakeSnapshot.upToDate(kit.<SnapshotResult>createTestProbe().getRef()));
    for (Object message : messages) {
      kit.serializationTestKit().verifySerialization(message, true);
    }
  }

  @Test
  void kindsOfAnswers_areNotConfused() {
    byte[] taken =
        serializer.toBinary(
            new SnapshotResult.Taken(new SnapshotResult.Stored("s", 7, 3, 4096, "ab")));
    String other = SnapshotResult.NotTaken.class.getName();
    assertThatThrownBy(() -> serializer.fromBinary(taken, other))
        .isInstanceOf(DecodeException.class)
        .hasMessageContaining(other);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "java.util.HashMap",
        "java.lang.String",
        "org.raftactors.internal.support.codec.RaftSerializer",
        "org.raftactors.Propose",
        "no.such.Class",
        ""
      })
  void unboundClasses_areNotRead(String manifest) throws Exception {
    byte[] bytes = cbor(Map.of());
    assertThatThrownBy(() -> serializer.fromBinary(bytes, manifest))
        .isInstanceOf(DecodeException.class)
        .hasMessageContaining("'" + manifest + "'");
  }

  @Test
  void malformedMessage_isNotDecoded() throws Exception {
    String manifest = TakeSnapshot.class.getName();
    byte[] nothing = new CBORMapper().writeValueAsBytes(null);
    byte[] twice = {(byte) 0xa0, (byte) 0xa0};
    for (byte[] bytes : new byte[][] {{}, {1}, nothing, twice}) {
      assertThatThrownBy(() -> serializer.fromBinary(bytes, manifest))
          .isInstanceOf(DecodeException.class)
          .hasMessageContaining(manifest);
    }
  }
}

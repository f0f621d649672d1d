package org.raftactors.journal.internal.connection;

import java.util.Objects;
import java.util.Optional;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.Serialization$;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.apache.pekko.util.ByteString;
import org.raftactors.Codec;
import org.raftactors.journal.internal.machine.In;
import org.raftactors.journal.internal.machine.Out;
import org.raftactors.journal.internal.machine.Stored;
import scala.Option;
import scala.jdk.javaapi.OptionConverters;

/**
 * Turns events, snapshots and durable states into the bytes that the journal stores, and back, with
 * the serializers of the actor system. What a serializer throws passes unchanged.
 *
 * <p>These bytes are the version, Pekko's writer id, the manifest of the event adapter, the value,
 * a flag, and the metadata if the flag is set. The value and the metadata each consist of the id of
 * their serializer, its manifest and its bytes. {@link Out} writes the fields.
 */
public final class Bodies {

  /** A snapshot or a durable state, and the metadata that Pekko may keep with it. */
  public record Value(Object value, Optional<Object> metadata) {}

  /** What a serializer has made of a value. */
  public record Serialized(int serializer, String manifest, ByteString bytes) {

    void writeTo(Out out) {
      out.number(serializer).text(manifest).bytes(bytes);
    }

    static Serialized read(In in) {
      return new Serialized((int) in.number(), in.text(), in.bytes());
    }
  }

  private record Body(
      String writer, String adapterManifest, Serialized value, Optional<Serialized> metadata) {

    static final Codec<Body> CODEC = In.codec("a stored event or state", Body::writeTo, Body::read);

    void writeTo(Out out) {
      value.writeTo(out.text(writer).text(adapterManifest));
      out.flag(metadata.isPresent());
      metadata.ifPresent(present -> present.writeTo(out));
    }

    static Body read(In in) {
      return new Body(
          in.text(),
          in.text(),
          Serialized.read(in),
          in.flag() ? Optional.of(Serialized.read(in)) : Optional.empty());
    }
  }

  private final Serialization serialization;

  /** Uses the serializers of an actor system. */
  public Bodies(ClassicActorSystemProvider system) {
    this.serialization = SerializationExtension.get(system);
  }

  /** Serializes an event whose tags have been taken off. */
  public ByteString ofEvent(PersistentRepr event) {
    return encode(event.writerUuid(), event.manifest(), event.payload(), event.metadata());
  }

  /** Serializes a snapshot or a durable state. */
  public ByteString ofValue(Object value, Option<Object> metadata) {
    return encode("", "", value, metadata);
  }

  /** Deserializes an event, without calling event adapters. */
  public PersistentRepr event(Stored stored) {
    Body body = decode(stored.change().body());
    PersistentRepr event =
        PersistentRepr.apply(
                deserialize(body.value),
                stored.number(),
                stored.id(),
                body.adapterManifest,
                false,
                null,
                body.writer)
            .withTimestamp(stored.change().millis());
    return body.metadata.map(this::deserialize).map(event::withMetadata).orElse(event);
  }

  /** Gives an event, a snapshot or a state as its serializer has written it. */
  public static Serialized serialized(ByteString body) {
    return decode(body).value;
  }

  /** Exchanges the value, and keeps the writer, the adapter's manifest and the metadata. */
  public static ByteString withValue(ByteString body, Serialized value) {
    Body old = decode(body);
    Body changed = new Body(old.writer, old.adapterManifest, value, old.metadata);
    return ByteString.fromArrayUnsafe(Body.CODEC.encode(changed));
  }

  /** Deserializes a snapshot or a durable state. */
  public Value value(ByteString bytes) {
    Body body = decode(bytes);
    return new Value(deserialize(body.value), body.metadata.map(this::deserialize));
  }

  /** Deserializes a value, and serializes it again with the same serializer. */
  public Serialized rewritten(Serialized given) {
    Object value = Objects.requireNonNull(deserialize(given), "the value is null");
    Serializer serializer = serialization.serializerByIdentity().apply(given.serializer);
    byte[] bytes =
        Serialization$.MODULE$.withTransportInformation(
            serialization.system(), () -> serializer.toBinary(value));
    return new Serialized(
        given.serializer,
        Serializers.manifestFor(serializer, value),
        ByteString.fromArrayUnsafe(bytes));
  }

  private ByteString encode(String writer, String manifest, Object value, Option<Object> metadata) {
    Optional<Serialized> meta = OptionConverters.toJava(metadata).map(this::serialize);
    return ByteString.fromArrayUnsafe(
        Body.CODEC.encode(new Body(writer, manifest, serialize(value), meta)));
  }

  private static Body decode(ByteString body) {
    return Body.CODEC.decode(body.toArrayUnsafe(), 0, body.size());
  }

  private Serialized serialize(Object value) {
    Serializer serializer = serialization.findSerializerFor(value);
    return new Serialized(
        serializer.identifier(),
        Serializers.manifestFor(serializer, value),
        ByteString.fromArrayUnsafe(serialization.serialize(value).get()));
  }

  private Object deserialize(Serialized value) {
    return serialization
        .deserialize(value.bytes.toArrayUnsafe(), value.serializer, value.manifest)
        .get();
  }
}

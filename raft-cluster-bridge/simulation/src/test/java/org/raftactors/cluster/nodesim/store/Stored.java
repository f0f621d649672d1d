package org.raftactors.cluster.nodesim.store;

import java.util.Objects;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.internal.ReadOnlyStore;
import scala.Option;

/**
 * An event or a snapshot in a store.
 *
 * @param writer the incarnation that wrote an event; empty for a snapshot
 * @param adapterManifest the manifest of the event adapter; empty for a snapshot
 * @param payload null for an event that was rejected, and has only used up its sequence number
 */
public record Stored(
    long sequenceNr,
    long timestamp,
    String writer,
    String adapterManifest,
    @Nullable Payload payload,
    @Nullable Payload metadata) {

  /** Roughly the size of the key and the header of a real record. */
  private static final int OVERHEAD = 96;

  /** A serialized object. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  public record Payload(int serializerId, String manifest, byte[] bytes) {

    static Payload of(Serialization serialization, Object object) {
      Serializer serializer = serialization.findSerializerFor(object);
      return new Payload(
          serializer.identifier(),
          Serializers.manifestFor(serializer, object),
          serialization.serialize(object).get());
    }

    static @Nullable Payload ofOption(Serialization serialization, Option<Object> object) {
      return object.isEmpty() ? null : of(serialization, object.get());
    }

    /** Deserializes the object. */
    public Object read(Serialization serialization) {
      return serialization.deserialize(bytes, serializerId, manifest).get();
    }
  }

  /** Deserializes the event or the snapshot, with the serializers of any actor system. */
  public Object read(Serialization serialization) {
    return Objects.requireNonNull(payload).read(serialization);
  }

  /** Returns the event or the snapshot in the form in which a read-only store gives it. */
  public ReadOnlyStore.Serialized serialized() {
    Payload known = Objects.requireNonNull(payload);
    return new ReadOnlyStore.Serialized(
        sequenceNr, known.serializerId(), known.manifest(), known.bytes());
  }

  long bytes() {
    return OVERHEAD + (payload == null ? 0L : payload.bytes().length);
  }
}

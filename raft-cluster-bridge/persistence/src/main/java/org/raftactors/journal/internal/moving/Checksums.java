package org.raftactors.journal.internal.moving;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Objects;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.util.ByteString;
import org.raftactors.journal.internal.connection.Bodies;
import scala.Option;

/**
 * Gives events, snapshots and states a checksum over what an entity sees of them. Times, tags and
 * the ids of writers are left out, since not every plugin takes or gives them.
 */
final class Checksums {

  /** The objects of an event, a snapshot or a state, and the checksum of their bytes. */
  record Item(List<Object> objects, long checksum) {

    /** A serializer may write equal objects differently, for example the members of a set. */
    boolean isSameAs(Item other) {
      if (checksum == other.checksum) {
        return true;
      }
      return Objects.deepEquals(objects.toArray(), other.objects.toArray());
    }
  }

  private final Bodies bodies;

  Checksums(Bodies bodies) {
    this.bodies = bodies;
  }

  Item ofEvent(String id, PersistentRepr event) {
    return item(
        "event " + event.sequenceNr() + " " + id + " " + event.manifest(),
        event.payload(),
        event.metadata());
  }

  Item ofSnapshot(String id, SelectedSnapshot snapshot) {
    return item(
        "snapshot " + snapshot.metadata().sequenceNr() + " " + id,
        snapshot.snapshot(),
        snapshot.metadata().metadata());
  }

  Item ofState(String id, Object value) {
    return item("state " + id, value, Option.empty());
  }

  private Item item(String name, Object value, Option<Object> metadata) {
    ByteString bytes = bodies.ofValue(value, metadata);
    MessageDigest digest = sha256();
    digest.update(name.getBytes(StandardCharsets.UTF_8));
    digest.update(bytes.asByteBuffer());
    return new Item(List.of(name, value, metadata), ByteBuffer.wrap(digest.digest()).getLong());
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}

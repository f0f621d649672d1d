package org.raftactors.internal.support.codec;

import java.util.Objects;
import java.util.concurrent.Callable;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.core.write.Written;

/**
 * Decodes what stands in a journal, without an actor system. Throws {@link DecodeException} only.
 */
public final class StoredFormats {

  /** Nothing that is stored names an actor. */
  private static final class NoRefs implements Refs {
    static final CborMessages MESSAGES = new CborMessages(new NoRefs());

    @Override
    public String toText(ActorRef<?> ref) {
      throw new IllegalArgumentException("a stored record cannot name the actor " + ref);
    }

    @Override
    public <T> ActorRef<T> resolve(String text) {
      throw new DecodeException("a stored record cannot name the actor " + text);
    }
  }

  private StoredFormats() {}

  /** Decodes an event of a replica. */
  public static Written event(byte[] bytes) {
    return decode("event", () -> JournalFormat.readEvent(bytes));
  }

  /** Decodes the saved state of a replica's log. */
  public static DurableState state(byte[] bytes) {
    return decode("state of the log", () -> JournalFormat.readState(bytes));
  }

  /** Decodes a record in CBOR. */
  public static <T> T record(byte[] bytes, Class<T> type) {
    return decode(
        type.getSimpleName(),
        () -> type.cast(Objects.requireNonNull(NoRefs.MESSAGES.read(bytes, type))));
  }

  private static <T> T decode(String what, Callable<T> decoder) {
    try {
      return decoder.call();
    } catch (DecodeException e) {
      throw e;
    } catch (Exception e) {
      throw new DecodeException(what + " is malformed: " + e.getMessage(), e);
    }
  }
}

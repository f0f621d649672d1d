package org.raftactors.internal.support.requests;

import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.Codec;
import org.raftactors.internal.support.pekko.DivertedRef;

/**
 * Marks the address of a reader that would only decode the bytes of its answer. A replica in the
 * same actor system may send it the decoded value instead. The mark is not serialized.
 */
public final class LocalReader implements Consumer<Object> {

  private final ActorRef<Object> reader;
  private final Codec<?> results;

  private LocalReader(ActorRef<Object> reader, Codec<?> results) {
    this.reader = reader;
    this.results = results;
  }

  /** Returns the marked address of a reader that decodes with a codec. */
  public static ActorRef<Object> of(ActorRef<Object> reader, Codec<?> results) {
    return new DivertedRef<>(reader, new LocalReader(reader, results));
  }

  /** Tells whether an address has the mark for this very codec. */
  public static boolean decodesWith(ActorRef<?> address, Codec<?> results) {
    return address instanceof DivertedRef<?> diverted
        && diverted.way() instanceof LocalReader local
        && local.results.equals(results);
  }

  @Override
  public void accept(Object answer) {
    reader.tell(answer);
  }
}

package org.raftactors.internal.commands.post;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.raftactors.KeyRange;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;

/**
 * Takes packets to the partition that owns a key. No method blocks. A stage fails with {@link
 * Declined} if the request had no effect, and with another exception if that is not known.
 */
public interface Carrier {

  /** Returns all keys of the partition that owns a key at present. */
  KeyRange rangeOf(String key);

  /** Proposes an entry with a packet, and gives the verdict of {@link Post#take}. */
  CompletionStage<Integer> propose(String key, Body body);

  /** Reads linearizably. */
  CompletionStage<List<Letter>> read(String key, Packet query);

  /**
   * Tells whether the partitions are <i>even</i>, which means that no restore or recovery has ever
   * taken some of them further back than others.
   */
  default boolean isEven() {
    return false;
  }

  /** Returns a number that names the cluster. Each restore and each recovery changes it. */
  default long cluster() {
    return Letter.NO_CLUSTER;
  }

  /**
   * Tells whether a letter that still waits proves that its target has not forgotten it. A target
   * forgets a pair only after the sender, but an uneven restore can bring back a letter that the
   * target had forgotten before that restore.
   */
  default boolean mayReopen(Letter letter, Letter mark) {
    return isEven()
        || letter.from().equals(letter.to())
        || letter.isLaterThanInherited(mark, cluster());
  }
}

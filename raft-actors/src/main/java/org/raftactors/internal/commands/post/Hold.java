package org.raftactors.internal.commands.post;

import static java.util.stream.Collectors.toSet;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.support.util.KeySpace;

/**
 * The keys of one application that take no write, because a restore or a recovery has left their
 * pairs with numbers that do not fit. A balance that lacks a debit could otherwise be spent again.
 * Each node's audit finds them, and only leaders ask.
 *
 * @param awaitsAudit true while any key may be such a key
 * @param isWhole false if the audit has ended early, so that all keys are held
 */
public record Hold(
    boolean awaitsAudit,
    boolean isWhole,
    Set<List<String>> pairs,
    Set<String> keys,
    Set<Long> positions) {

  public static final Hold NONE = new Hold(false, true, Set.of(), Set.of(), Set.of());
  public static final Hold UNAUDITED = new Hold(true, true, Set.of(), Set.of(), Set.of());

  /**
   * Holds both keys of some pairs. The relay and the repairs of an outbox are plain proposals for
   * these keys, so its keys are held only by the positions that exactly-once requests name.
   */
  public static Hold of(
      List<Letter> inRows, List<Letter> inOutboxes, boolean isWhole, KeySpace space) {
    return new Hold(
        false,
        isWhole,
        inRows.stream().map(Letter::pair).collect(toSet()),
        inRows.stream().flatMap(it -> it.pair().stream()).collect(toSet()),
        Stream.concat(inRows.stream(), inOutboxes.stream())
            .flatMap(it -> it.pair().stream())
            .map(space::position)
            .collect(toSet()));
  }

  public boolean isEmpty() {
    return isWhole && positions.isEmpty();
  }

  /**
   * Tells whether a caller's command must be rejected.
   *
   * @param key null if the codecs name no keys
   * @param position of the request's key; null for a plain proposal, which has none
   */
  public boolean rejects(@Nullable String key, @Nullable Long position) {
    return !isWhole
        || (key != null && keys.contains(key))
        || (position != null && positions.contains(position));
  }

  /** Tells whether a message must wait. That of a differing pair fits only after its repair. */
  public boolean rejects(Letter letter) {
    return !isEmpty() && !pairs.contains(letter.pair()) && rejects(letter.to(), null);
  }
}

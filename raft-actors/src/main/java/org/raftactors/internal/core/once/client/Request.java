package org.raftactors.internal.core.once.client;

import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.once.Envelope;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.core.once.Outcome;

/**
 * A request of a {@link Channel}, which alone changes it.
 *
 * @param <T> the caller's tag
 */
public final class Request<T> {
  private final @Nullable T tag;
  private boolean open = true;

  /** The entry to send. A lane adds its own fields to each copy of a command. */
  final ExactlyOnceEntry entry;

  /** The digest of its key, or {@link Envelope#NO_OWNER}. */
  final Id owner;

  /** True if its copies renew its id. */
  final boolean renews;

  /** Number in the present lane, 0 without one. */
  long number;

  /** Copies that were sent and not refused. The request is in doubt while there is one. */
  int unrefused;

  /** The entry that asks for its record in a closed lane; null unless it is in doubt there. */
  ExactlyOnceEntry.@Nullable Numbered question;

  boolean withdrawn;

  Request(@Nullable T tag, ExactlyOnceEntry entry) {
    this(tag, entry, Envelope.NO_OWNER, false);
  }

  private Request(@Nullable T tag, ExactlyOnceEntry entry, Id owner, boolean renews) {
    this.renews = renews;
    this.owner = owner;
    this.tag = tag;
    this.entry = entry;
  }

  /**
   * {@return a request for {@link Channel#adopt}}
   *
   * @param tag the caller's tag
   * @param entry the entry to send
   * @param <T> the caller's tag
   */
  public static <T> Request<T> of(T tag, ExactlyOnceEntry entry) {
    return new Request<>(tag, entry);
  }

  /**
   * {@return a request for a {@link Repeater}, whose copies name the owner of its id or timer}
   *
   * @param tag the caller's tag
   * @param entry the entry to send
   * @param owner the digest of its key, or {@link Envelope#NO_OWNER}
   * @param renews true for a request with an id whose copies renew that id
   * @param <T> the caller's tag
   */
  public static <T> Request<T> of(T tag, ExactlyOnceEntry entry, Id owner, boolean renews) {
    return new Request<>(tag, entry, owner, renews);
  }

  /** {@return position of its key} */
  public long position() {
    return entry.position();
  }

  /** {@return the time for which a table recognizes its copies; 0 if a late copy does no harm} */
  public long keepMillis() {
    boolean isRenewal =
        entry instanceof ExactlyOnceEntry.Once
            && entry.body().isEmpty()
            && entry.body().packet() == null;
    return isRenewal ? 0 : entry.keepMillis();
  }

  /**
   * Keeps the commands of a session's request, or of one with an id, from being sent again. It gets
   * its recorded outcome, or is refused. Called while no channel has it.
   */
  public void withdraw() {
    withdrawn = true;
  }

  /** {@return the caller's tag; null for the requests by which a lane opens and closes} */
  public @Nullable T tag() {
    return tag;
  }

  /** {@return true if it has no outcome yet} */
  public boolean isOpen() {
    return open;
  }

  Copy<T> send(ExactlyOnceEntry copy) {
    unrefused++;
    return new Copy<>(this, copy);
  }

  /** {@return true if a copy may have been applied} */
  public boolean isInDoubt() {
    return unrefused > 0;
  }

  void answer(Listener<T> listener, Outcome outcome) {
    open = false;
    if (tag != null) {
      listener.answered(tag, outcome);
    }
  }

  void end(Listener<T> listener) {
    open = false;
    if (tag != null) {
      listener.ended(tag, isInDoubt() ? Ending.IN_DOUBT : Ending.REFUSED);
    }
  }
}

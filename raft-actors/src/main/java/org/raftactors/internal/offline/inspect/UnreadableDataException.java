package org.raftactors.internal.offline.inspect;

import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Stored data cannot give what was asked for: it is damaged, in use, or does not reach that far.
 */
public final class UnreadableDataException extends IOException {

  private static final long serialVersionUID = 1L;

  private final transient @Nullable Finding damage;

  /**
   * A failure because of damage.
   *
   * @param damage the damage
   */
  public UnreadableDataException(Finding damage) {
    super(damage.toString());
    this.damage = damage;
  }

  /**
   * A failure that says nothing against the data.
   *
   * @param message the reason and its remedy
   * @param cause the exception that led to it, or null
   */
  public UnreadableDataException(String message, @Nullable Throwable cause) {
    super(message, cause);
    this.damage = null;
  }

  /** {@return the damage, if that is the reason} */
  public Optional<Finding> damage() {
    return Optional.ofNullable(damage);
  }

  /**
   * Returns the damage, and throws this exception if there is none.
   *
   * @return the damage
   * @throws UnreadableDataException if the reason is another one
   */
  public Finding damageOrThrow() throws UnreadableDataException {
    return damage().orElseThrow(() -> this);
  }
}

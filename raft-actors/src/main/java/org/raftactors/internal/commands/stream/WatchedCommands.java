package org.raftactors.internal.commands.stream;

import java.util.AbstractList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.OptionalInt;

/**
 * The unmodifiable commands of one entry, which notice where their reader is. A projection must
 * hand an entry over whole, so only this can tell at which of its commands a handler has failed.
 *
 * <p>The list is no {@code RandomAccess}, so that streams and copies also use its iterator.
 * Thread-safe.
 *
 * @param <C> commands
 */
public final class WatchedCommands<C> extends AbstractList<C> {

  private final List<C> commands;

  // The monitor guards these fields.
  private final BitSet taken = new BitSet();
  private OptionalInt current = OptionalInt.empty();

  public WatchedCommands(List<C> commands) {
    this.commands = List.copyOf(commands);
  }

  /**
   * Returns the place of the command that the reader works on. It is empty before the reader has
   * begun, and once it has passed all commands, as it does to handle them together.
   */
  public synchronized OptionalInt current() {
    return current;
  }

  @Override
  public int size() {
    return commands.size();
  }

  /** A loop over places does not show its end, so it may have ended once it has taken all. */
  @Override
  public synchronized C get(int place) {
    C command = commands.get(place);
    taken.set(place);
    current = taken.cardinality() < size() ? OptionalInt.of(place) : OptionalInt.empty();
    return command;
  }

  private synchronized void moveTo(OptionalInt place) {
    place.ifPresent(taken::set);
    current = place;
  }

  @Override
  public Iterator<C> iterator() {
    return new Iterator<>() {
      private int next;

      @Override
      public boolean hasNext() {
        if (next == size()) {
          moveTo(OptionalInt.empty());
        }
        return next < size();
      }

      @Override
      public C next() {
        if (next == size()) {
          throw new NoSuchElementException();
        }
        moveTo(OptionalInt.of(next));
        return commands.get(next++);
      }
    };
  }
}

package org.raftactors.examples.kv;

import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** Commands that change the store; they go into the log. */
sealed interface KvCommand {

  /**
   * The key that it is about.
   *
   * @return well-formed text
   */
  String key();

  /** Stores a value, whatever was there. */
  record Put(String key, ByteString value) implements KvCommand {
    /** Compares in bulk. The server's thread does it for each write, and ByteString boxes bytes. */
    @Override
    public boolean equals(@Nullable Object object) {
      return object instanceof Put other
          && key.equals(other.key)
          && value.asByteBuffer().equals(other.value.asByteBuffer());
    }

    @Override
    public int hashCode() {
      return 31 * key.hashCode() + value.asByteBuffer().hashCode();
    }
  }

  /** Removes a key, if it is there. */
  record Delete(String key) implements KvCommand {}

  /**
   * Stores {@code update} if the key holds {@code expect} when the command is applied; a null
   * {@code expect} means that the key must be absent.
   */
  record CompareAndSet(String key, @Nullable String expect, String update) implements KvCommand {}

  /** Adds to the number that the key holds; an absent key holds 0. */
  record Add(String key, long by) implements KvCommand {}
}

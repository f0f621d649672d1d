package org.raftactors.internal.commands.post;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.raftactors.internal.core.post.Letter;

/** Makes the items that operators see of a key, in the form of {@code Packet.Kind.ROWS}. */
public final class KeyItems {

  private KeyItems() {}

  /** Cuts a long name, and keeps only the beginning of a large value. */
  public static Letter of(String kind, byte[] name, long number, long millis, byte[] value) {
    String cut = new String(name, 0, Math.min(name.length, 1024), StandardCharsets.ISO_8859_1);
    byte[] body = value.length > Letter.MAX_WEIGHT ? Arrays.copyOf(value, 256) : value;
    return new Letter(kind, cut, number, millis, value.length, name.length, body);
  }
}

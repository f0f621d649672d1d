package org.raftactors.internal.network.link;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import org.raftactors.internal.support.codec.LinkAddress;

/**
 * The first bytes on a link: what it is, and the token of the actor system that it leads to.
 *
 * <p>They are the letters {@code RAFL}, the version (byte), and the token (two big-endian longs).
 *
 * <p>Frames follow, each with its length first. An empty frame is a ping, whose answer is the byte
 * 0, or 1 if the receiver has a new certificate and wants the link closed. The byte 2 keeps a link
 * open while bytes arrive but no ping does. A {@code ClientFrame} goes only to a process that has
 * offered its version in a hello, a probe or a probe's answer.
 */
final class LinkGreeting {

  static final int BYTES = Integer.BYTES + 1 + 2 * Long.BYTES;

  private static final int MAGIC = 0x5241464c; // "RAFL"
  private static final byte VERSION = 1;

  private LinkGreeting() {}

  static ByteBuffer to(LinkAddress address) {
    return ByteBuffer.allocate(BYTES)
        .putInt(MAGIC)
        .put(VERSION)
        .putLong(address.tokenHigh())
        .putLong(address.tokenLow())
        .flip();
  }

  /** Compares a greeting with the one for this address, in constant time. */
  static boolean isFor(LinkAddress address, byte[] greeting) {
    return MessageDigest.isEqual(to(address).array(), greeting);
  }
}

package org.raftactors.cluster.internal.node;

import java.util.OptionalInt;
import org.apache.pekko.util.ByteString;

/**
 * Follows the framing of one incoming connection of remoting: five bytes of greeting, and then
 * frames that each begin with their length in four bytes, little-endian. Pekko trusts that length.
 * It collects up to 2 GiB for one frame, and a negative length makes it read the same bytes
 * forever.
 */
final class RemotingFrames {

  private static final int GREETING_BYTES = 5;

  private final int longestFrame;

  /** Bytes of the greeting or of the current frame that have not arrived yet. */
  private int missing = GREETING_BYTES;

  /** Length of the current frame; 0 during the greeting. */
  private int length;

  private int lengthBytes;
  private boolean hasFrame;
  private OptionalInt refusedLength = OptionalInt.empty();

  RemotingFrames(int longestFrame) {
    this.longestFrame = longestFrame;
  }

  /** Returns the part of the next bytes that Pekko may see, which ends within a refused length. */
  ByteString admit(ByteString bytes) {
    int size = bytes.size();
    for (int position = 0; position < size; ) {
      if (missing > 0) {
        int skipped = Math.min(missing, size - position);
        position += skipped;
        missing -= skipped;
        if (missing == 0) {
          hasFrame |= length > 0;
          length = 0;
        }
        continue;
      }
      length |= Byte.toUnsignedInt(bytes.apply(position)) << (Byte.SIZE * lengthBytes);
      if (++lengthBytes == Integer.BYTES) {
        if (length <= 0 || length > longestFrame) {
          refusedLength = OptionalInt.of(length);
          return bytes.take(position);
        }
        lengthBytes = 0;
        missing = length;
      }
      position++;
    }
    return bytes;
  }

  /** Returns the length after which nothing more may be admitted, if there was any. */
  OptionalInt refusedLength() {
    return refusedLength;
  }

  /** Returns true once a whole frame has arrived. */
  boolean hasFrame() {
    return hasFrame;
  }

  /** Returns the number of bytes that Pekko holds while it waits for the rest of a frame. */
  int unfinishedBytes() {
    return missing > 0 && length > 0 ? length - missing : 0;
  }
}

package org.raftactors.internal.support.codec.cbor;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.raftactors.internal.support.codec.bounded.CborHeads;

/**
 * Checks that the texts in a CBOR document are UTF-8. Jackson reads more: halves of surrogate
 * pairs, for one, which it then refuses to write, so that a state machine could hold what no
 * snapshot can.
 *
 * <p>Looks at the heads of the items, one after the other, whatever they are nested in. Where that
 * is no CBOR it stops: Jackson says what is wrong there.
 */
public final class CborText {

  /** Eight bytes at a time: most texts are ASCII, and each command is read at each replica. */
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

  private static final long NOT_ASCII = 0x8080808080808080L;

  private CborText() {}

  /** Throws if a text in the document is not UTF-8. */
  public static void check(byte[] bytes, int offset, int length) throws CharacterCodingException {
    int end = offset + length;
    for (int at = offset; at < end; ) {
      byte head = bytes[at];
      if (CborHeads.sizeOf(head) > end - at) {
        return;
      }
      long size = CborHeads.numberAt(bytes, at);
      at += CborHeads.sizeOf(head);
      int kind = CborHeads.kindOf(head);
      // The pieces of an item without a size follow as items of their own.
      if ((kind == CborHeads.BYTES || kind == CborHeads.TEXT) && CborHeads.hasNumber(head)) {
        if (size < 0 || size > end - at) {
          return;
        }
        if (kind == CborHeads.TEXT) {
          checkText(bytes, at, (int) size);
        }
        at += (int) size;
      }
    }
  }

  private static void checkText(byte[] bytes, int offset, int length)
      throws CharacterCodingException {
    int end = offset + length;
    int from = offset;
    while (from <= end - Long.BYTES && ((long) LONGS.get(bytes, from) & NOT_ASCII) == 0) {
      from += Long.BYTES;
    }
    for (int i = from; i < end; i++) {
      if (bytes[i] < 0) {
        var unused = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes, i, end - i));
        return;
      }
    }
  }
}

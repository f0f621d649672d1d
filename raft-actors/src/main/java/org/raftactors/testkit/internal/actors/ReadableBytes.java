package org.raftactors.testkit.internal.actors;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.codec.bounded.CborDepth;
import org.raftactors.internal.support.codec.bounded.LargeStack;

/**
 * Commands and results for readers of a trace: text as it is, CBOR as JSON, and all else in
 * hexadecimal. Made of the bytes alone, since the texts of objects may differ from run to run.
 */
final class ReadableBytes {

  private static final int SHOWN_BYTES = 48;
  private static final int SHOWN_CHARACTERS = 200;

  private static final CBORMapper CBOR =
      CBORMapper.builder().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).build();

  private ReadableBytes() {}

  static String text(byte[] bytes) {
    boolean printable = true;
    for (byte b : bytes) {
      printable &= b >= ' ' && b < 127;
    }
    if (!printable) {
      String json =
          LargeStack.FOR_STORED_VALUES.<@Nullable String>call(
              CborDepth.isDeep(bytes), () -> json(bytes));
      if (json != null) {
        return json.length() <= SHOWN_CHARACTERS
            ? json
            : json.substring(0, SHOWN_CHARACTERS) + "... (" + bytes.length + " bytes)";
      }
    }
    int shown = Math.min(bytes.length, SHOWN_BYTES);
    String text =
        printable
            ? "'" + new String(bytes, 0, shown, StandardCharsets.US_ASCII) + "'"
            : HexFormat.of().formatHex(bytes, 0, shown);
    return shown < bytes.length ? text + "... (" + bytes.length + " bytes)" : text;
  }

  private static @Nullable String json(byte[] bytes) {
    try {
      JsonNode tree = CBOR.readTree(bytes);
      return tree == null || tree.isMissingNode() ? null : tree.toString();
    } catch (IOException e) {
      return null; // it is something else
    }
  }
}

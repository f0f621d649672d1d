package org.raftactors.admin.internal.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import java.io.IOException;
import java.io.StringWriter;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.raftactors.cluster.StalledPair;
import org.raftactors.internal.support.monitoring.LogText;

/** Shows a command that the node cannot decode as {@link RowsJson} shows a stored value. */
final class UnreadableCommand {

  private static final Pattern BYTES = Pattern.compile("base64:([A-Za-z0-9+/=]*)(\\.\\.\\.)?");

  private UnreadableCommand() {}

  /** Returns nothing unless a {@link StalledPair#command} has bytes in place of a command. */
  static Optional<String> shown(String command) {
    Matcher parts = BYTES.matcher(command);
    if (!parts.matches()) {
      return Optional.empty();
    }
    boolean isCut = parts.group(2) != null;
    String digits = parts.group(1);
    byte[] bytes;
    try {
      bytes =
          Base64.getDecoder().decode(isCut ? digits.substring(0, digits.length() & ~3) : digits);
    } catch (IllegalArgumentException e) {
      return Optional.empty(); // The application's own text only looks like that.
    }
    return Optional.of(LogText.escape(isCut ? beginning(bytes) + "..." : RowsJson.shown(bytes)));
  }

  /** Shows the fields of an object that are whole in the first bytes of its CBOR. */
  private static String beginning(byte[] bytes) {
    StringWriter json = new StringWriter();
    try (var in = new CBORFactory().createParser(bytes);
        var out = new JsonFactory().createGenerator(json)) {
      out.disable(JsonGenerator.Feature.AUTO_CLOSE_JSON_CONTENT);
      if (in.nextToken() == JsonToken.START_OBJECT) {
        do {
          out.copyCurrentEvent(in);
        } while (!in.getParsingContext().inRoot() && in.nextToken() != null);
      }
    } catch (IOException | RuntimeException cut) {
      // The bytes end within the object.
    }
    return json.toString().contains("\":") ? json.toString() : RowsJson.shown(bytes);
  }
}

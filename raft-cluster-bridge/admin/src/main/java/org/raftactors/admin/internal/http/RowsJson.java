package org.raftactors.admin.internal.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.databind.util.RawValue;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.raftactors.ReadResult;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.support.codec.bounded.TextMark;
import org.raftactors.internal.support.monitoring.LogText;

/**
 * A page of a key as JSON. The fields {@code quotedName} and {@code value} are for people, and are
 * texts, because a browser would round large numbers. The fields that begin with {@code nameIn},
 * {@code valueIn} and {@code valueAs} are for programs.
 */
final class RowsJson {

  private static final ObjectMapper JSON = new ObjectMapper();

  private RowsJson() {}

  static ObjectNode of(ReadResult.Answered<List<Letter>> page) {
    ObjectNode json = Reports.object().put("partition", page.token().partition().value());
    var items = json.putArray("items");
    List<Letter> all = page.resultOrThrow();
    for (Letter each : all.subList(0, all.size() - 1)) {
      putItem(items.addObject(), each);
    }
    Letter end = all.get(all.size() - 1);
    if (end.from().equals("marks")) {
      json.put("marks", true);
    }
    return json.put("next", end.to());
  }

  static ObjectNode putItem(ObjectNode item, Letter each) {
    String[] kinds = each.from().split(" ", 2);
    item.put("kind", kinds[0]).put("name", name(each));
    if (kinds.length > 1) {
      item.put("callKind", kinds[1]);
    }
    String text =
        new String(each.to().getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    if (!text.contains("\uFFFD") && LogText.escape(text).equals(text)) {
      item.put("plainName", text);
    }
    if (each.number() > 0) {
      item.put("number", each.number());
    }
    if (!each.from().equals("row")) {
      item.put("time", Instant.ofEpochMilli(each.sentAt()).toString());
    }
    putName(item, each);
    return putValue(item, each);
  }

  private static void putName(ObjectNode json, Letter item) {
    byte[] bytes = item.to().getBytes(StandardCharsets.ISO_8859_1);
    boolean isCut = bytes.length < item.hash();
    // The name of a message is its target, which is a key, and so always a text.
    String word =
        asText(bytes)
            .filter(text -> !item.from().startsWith("row") || !text.contains("\0"))
            .map(LogText::key)
            .orElseGet(() -> "0x" + HexFormat.of().formatHex(bytes));
    json.put("quotedName", isCut ? "a name that begins with " + word : word)
        .put("nameInBase64", Base64.getEncoder().encodeToString(bytes))
        .put("nameBytes", Math.max(bytes.length, item.hash()));
  }

  static ObjectNode putValue(ObjectNode json, Letter item) {
    String cut = item.body().length < item.previous() ? "... (" + item.previous() + " bytes)" : "";
    json.put("value", LogText.escape(shown(item.body())) + cut);
    putValue(json, item.body(), Math.max(item.body().length, item.previous()));
    return json;
  }

  /** Only a whole value gets a form that a program could mistake for the whole value. */
  static void putValue(ObjectNode json, byte[] value, long size) {
    json.put("valueBytes", size);
    if (value.length == size) {
      json.put("valueInBase64", Base64.getEncoder().encodeToString(value));
      asText(Arrays.copyOfRange(value, TextMark.lengthIn(value, 0, value.length), value.length))
          .ifPresent(text -> json.put("valueAsText", text));
      Optional.of(asCbor(value, false))
          .filter(RowsJson::canBeParsed)
          .ifPresent(text -> json.putRawValue("valueAsJson", new RawValue(text)));
    }
  }

  /** A value beyond the usual limits of parsers must not make its whole page unreadable. */
  private static boolean canBeParsed(String value) {
    try (var in = JSON.createParser("[[[" + value + "]]]")) {
      in.readValueAsTree();
      return !value.isEmpty() && StandardCharsets.UTF_8.newEncoder().canEncode(value);
    } catch (IOException e) {
      return false;
    }
  }

  private static Optional<String> asText(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    return Optional.of(text)
        .filter(any -> Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes));
  }

  /** Scripts compare this released field, so it keeps escapes that depend on the shell's locale. */
  private static String name(Letter item) {
    byte[] bytes = item.to().getBytes(StandardCharsets.ISO_8859_1);
    String text = new String(bytes, StandardCharsets.UTF_8);
    boolean isBinary = text.contains("\0") || text.contains("\uFFFD");
    StringBuilder escaped = new StringBuilder();
    for (int c : text.codePoints().toArray()) {
      boolean isPlain = c >= ' ' && c <= '~' && c != '\'' && c != '\\';
      escaped.append(
          isPlain ? Character.toString(c) : (c > 0xffff ? "\\U%08x" : "\\u%04x").formatted(c));
    }
    String quoted = (escaped.length() == text.length() ? "'" : "$'") + escaped + "'";
    String shown = isBinary ? "0x" + HexFormat.of().formatHex(bytes) : quoted;
    return bytes.length < item.hash() ? shown + "..." : shown;
  }

  /** The codec is not known, so bytes that are both text and CBOR are shown in both ways. */
  static String shown(byte[] value) {
    int mark = TextMark.lengthIn(value, 0, value.length);
    String cbor = asCbor(value, true);
    String text = new String(value, mark, value.length - mark, StandardCharsets.UTF_8);
    if (text.matches("(?s)\\p{Cc}|.*[\uFFFD\\p{Cc}&&[^\t\n\r]].*")) {
      return cbor.isEmpty() ? binary(value) : cbor;
    }
    return new TextNode(text) + (cbor.isEmpty() ? "" : " as text, or " + cbor + " as CBOR");
  }

  /** CBOR stores a UUID as 16 bytes. If they lack a UUID's marks, they may be anything else. */
  private static String binary(byte[] bytes) {
    String hex = "0x" + HexFormat.of().formatHex(bytes);
    if (bytes.length != 16) {
      return hex;
    }
    ByteBuffer halves = ByteBuffer.wrap(bytes);
    UUID id = new UUID(halves.getLong(), halves.getLong());
    boolean hasMarks = id.variant() == 2 && id.version() >= 1 && id.version() <= 8;
    return hasMarks ? id.toString() : hex + " or " + id;
  }

  /** Returns an empty text unless the bytes are exactly one item of CBOR. */
  private static String asCbor(byte[] value, boolean forPeople) {
    StringWriter json = new StringWriter();
    try (var in = new CBORFactory().createParser(value);
        var out = new JsonFactory().createGenerator(json)) {
      do {
        if (in.nextToken() == JsonToken.VALUE_EMBEDDED_OBJECT && forPeople) {
          out.writeString(binary(in.getBinaryValue()));
        } else {
          out.copyCurrentEvent(in);
        }
      } while (!in.getParsingContext().inRoot());
      out.flush();
      return in.currentLocation().getByteOffset() == value.length ? json.toString() : "";
    } catch (IOException | RuntimeException | StackOverflowError notCbor) {
      return "";
    }
  }
}

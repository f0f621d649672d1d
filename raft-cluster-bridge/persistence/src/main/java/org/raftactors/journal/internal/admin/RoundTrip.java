package org.raftactors.journal.internal.admin;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.zip.GZIPInputStream;

/**
 * Compares an operator's file with the bytes that its serializer writes for the value that it has
 * read from that file. A serializer may ignore, fill in or round fields without throwing, and this
 * comparison shows that. JSON and CBOR may differ in their layout, and other formats in nothing.
 */
final class RoundTrip {

  private RoundTrip() {}

  /** Describes the first difference, if there is any. */
  static Optional<String> difference(byte[] file, byte[] rewritten) {
    if (Arrays.equals(file, rewritten)) {
      return Optional.empty();
    }
    for (JsonFactory format : List.of(new JsonFactory(), new CBORFactory())) {
      JsonNode read;
      try {
        read = tree(format, rewritten);
      } catch (IOException ofAnotherFormat) {
        continue;
      }
      try {
        return difference("", tree(format, file), read);
      } catch (IOException e) {
        return Optional.of("it is not exactly one value: " + e.getMessage());
      }
    }
    return Optional.of(
        "its serializer writes that value differently from byte %s on"
            .formatted(Arrays.mismatch(file, rewritten)));
  }

  private static Optional<String> difference(String path, JsonNode given, JsonNode read) {
    if (given.isObject() && read.isObject()) {
      Set<String> names = new LinkedHashSet<>();
      given.fieldNames().forEachRemaining(names::add);
      read.fieldNames().forEachRemaining(names::add);
      return names.stream()
          .flatMap(
              name -> difference(path + "/" + name, given.path(name), read.path(name)).stream())
          .findFirst();
    } else if (given.isArray() && read.isArray() && given.size() == read.size()) {
      return differenceOfElements(path, given, read);
    } else if (given.equals(read) || haveOneNumber(given, read)) {
      return Optional.empty();
    } else if (read.isMissingNode()) {
      return Optional.of("its field %s is ignored".formatted(path));
    }
    String text = given.isMissingNode() ? "it lacks %1$s, which" : "its value %2$.80s at '%1$s'";
    return Optional.of((text + " is read as %3$.80s").formatted(path, given, read));
  }

  // A set is written in any order.
  private static Optional<String> differenceOfElements(String path, JsonNode given, JsonNode read) {
    List<JsonNode> left = new ArrayList<>();
    read.forEach(left::add);
    for (int i = 0; i < given.size(); i++) {
      int match = 0;
      while (match < left.size() && difference(path, given.get(i), left.get(match)).isPresent()) {
        match++;
      }
      if (match == left.size()) {
        return difference(path + "/" + i, given.get(i), left.get(0));
      }
      left.remove(match);
    }
    return Optional.empty();
  }

  private static boolean haveOneNumber(JsonNode given, JsonNode read) {
    return given.isNumber()
        && read.isNumber()
        && given.decimalValue().compareTo(read.decimalValue()) == 0;
  }

  private static JsonNode tree(JsonFactory format, byte[] bytes) throws IOException {
    boolean isZipped = bytes.length > 1 && bytes[0] == 0x1f && bytes[1] == (byte) 0x8b;
    InputStream plain = new ByteArrayInputStream(bytes);
    return new ObjectMapper(format.copy())
        .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
        .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
        .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
        .readTree(isZipped ? new GZIPInputStream(plain) : plain);
  }
}

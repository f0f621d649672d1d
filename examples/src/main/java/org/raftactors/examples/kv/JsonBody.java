package org.raftactors.examples.kv;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.Iterator;
import java.util.Set;
import org.apache.pekko.util.ByteString;

/** The body of a request as a JSON object, whatever its {@code Content-Type} says. */
final class JsonBody {

  /** Bounds the tree, which takes many times the size of its text. */
  private static final int MAX_TOKENS = 10_000;

  private static final JsonMapper STRICT =
      JsonMapper.builder(
              JsonFactory.builder()
                  // Jackson would keep thousands of names for later bodies, whatever their length.
                  .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxTokenCount(MAX_TOKENS).build())
                  .build())
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .build();

  private static final String BYTE_ORDER_MARK = "\uFEFF";

  private JsonBody() {}

  /**
   * Reads an object that has no other fields than the given ones.
   *
   * @throws IllegalArgumentException saying what is wrong with it
   */
  static JsonNode parse(ByteString body, Set<String> fields) {
    String text = Utf8.decode(body);
    if (text == null) {
      throw new IllegalArgumentException("the body is not UTF-8");
    }
    JsonNode json;
    try {
      json = STRICT.readTree(text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text);
    } catch (StreamConstraintsException e) {
      throw new IllegalArgumentException(
          "the body must be a flat object of limited size: " + e.getOriginalMessage(), e);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("the body is not JSON: " + e.getOriginalMessage(), e);
    }
    if (!json.isObject()) {
      throw new IllegalArgumentException("the body is not a JSON object");
    }
    for (Iterator<String> names = json.fieldNames(); names.hasNext(); ) {
      String name = names.next();
      if (!fields.contains(name)) {
        throw new IllegalArgumentException("the body has an unknown field '" + name + "'");
      }
    }
    return json;
  }
}

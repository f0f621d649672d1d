package org.raftactors.examples.kv;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Set;
import org.apache.pekko.util.ByteString;

/**
 * The body of an addition.
 *
 * @param by the number to add
 */
record AddRequest(long by) {

  /** The longest body. */
  static final int MAX_BYTES = 1024;

  /**
   * Reads the JSON form. JSON has one type of number, so 5.0 and 5e0 are 5.
   *
   * @throws IllegalArgumentException saying what is wrong with it
   */
  static AddRequest parse(ByteString body) {
    JsonNode by = JsonBody.parse(body, Set.of("by")).path("by");
    if (!by.canConvertToLong() || !by.canConvertToExactIntegral()) {
      throw new IllegalArgumentException(
          "field 'by' is "
              + (by.isMissingNode() ? "missing" : by)
              + ", but must be "
              + Decimal.RULE);
    }
    return new AddRequest(by.longValue());
  }
}

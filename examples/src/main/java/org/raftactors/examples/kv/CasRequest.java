package org.raftactors.examples.kv;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Set;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The body of a compare-and-set.
 *
 * @param expect the value that the key must hold, null if it must be absent
 * @param update the value to store
 */
record CasRequest(@Nullable String expect, String update) {

  /**
   * Reads the JSON form.
   *
   * @throws IllegalArgumentException saying what is wrong with it
   */
  static CasRequest parse(ByteString body) {
    JsonNode json = JsonBody.parse(body, Set.of("expect", "update"));
    JsonNode expect = json.get("expect");
    JsonNode update = json.get("update");
    if (expect == null || !(expect.isNull() || expect.isTextual())) {
      throw new IllegalArgumentException("field 'expect' must be a string or null");
    }
    if (update == null || !update.isTextual()) {
      throw new IllegalArgumentException("field 'update' must be a string");
    }
    CasRequest request =
        new CasRequest(expect.isNull() ? null : expect.textValue(), update.textValue());
    if (!Utf8.isWellFormed(request.update())
        || (request.expect() != null && !Utf8.isWellFormed(request.expect()))) {
      throw new IllegalArgumentException("half of a surrogate pair has no UTF-8 form");
    }
    return request;
  }
}

package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Streams the elements of JSON arrays. Jackson itself offers that only from version 2.19 on. */
final class JsonArrays {

  private JsonArrays() {}

  static Stream<JsonNode> stream(JsonNode array) {
    return StreamSupport.stream(array.spliterator(), false);
  }
}

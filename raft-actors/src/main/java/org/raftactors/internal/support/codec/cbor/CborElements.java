package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Counts the elements of a stored list, or the values of a stored map, while Jackson reads it. */
final class CborElements extends JsonParserDelegate {

  /** The parser below all enclosing counters. Asking through them costs a call for each level. */
  private final JsonParser source;

  private final JsonStreamContext container;
  private final CborItems.Rule expected;
  private int count;
  private @Nullable JsonToken unexpected;

  /** The parser must stand at the start of the list or map. */
  CborElements(JsonParser in, CborItems.Rule expected) {
    super(in);
    this.source = in instanceof CborElements outer ? outer.source : in;
    this.container = source.getParsingContext();
    this.expected = expected;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // A parser has one context for each open container.
  public @Nullable JsonToken nextToken() throws IOException {
    JsonToken token = delegate.nextToken();
    if (token != null && (token.isScalarValue() || token.isStructStart())) {
      JsonStreamContext context = source.getParsingContext();
      if ((token.isStructStart() ? context.getParent() : context) == container) {
        count++;
        unexpected = unexpected != null || expected.admits(source) ? unexpected : token;
      }
    }
    return token;
  }

  @Override
  public @Nullable JsonToken nextValue() throws IOException {
    JsonToken token = nextToken();
    return token == JsonToken.FIELD_NAME ? nextToken() : token;
  }

  int count() {
    return count;
  }

  /** Returns the kind of the first element that the rule has not admitted. */
  @Nullable JsonToken unexpected() {
    return unexpected;
  }
}

package org.raftactors.codec.cbor;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Notices that a set or a map has fewer elements than were stored, because some are now equal. */
final class CborSizeGuard extends CborGuard {

  private static final long serialVersionUID = 1L;

  CborSizeGuard(JsonDeserializer<?> reader, String place) {
    super(reader, place);
  }

  @Override
  CborGuard around(JsonDeserializer<?> reader, String at) {
    return new CborSizeGuard(reader, at);
  }

  @Override
  public @Nullable Object deserialize(JsonParser in, DeserializationContext context)
      throws IOException {
    if (!in.currentToken().isStructStart()) {
      return _delegatee.deserialize(in, context);
    }
    CborElements stored = new CborElements(in, element -> true);
    return counted(_delegatee.deserialize(stored, context), stored);
  }

  /** Jackson fills the collection that a getter returns if the class has no setter for it. */
  @Override
  public @Nullable Object deserialize(JsonParser in, DeserializationContext context, Object into)
      throws IOException {
    if (!in.currentToken().isStructStart()) {
      return super.deserialize(in, context, into);
    }
    CborElements stored = new CborElements(in, element -> true);
    return counted(super.deserialize(stored, context, into), stored);
  }

  private @Nullable Object counted(@Nullable Object read, CborElements stored) {
    if (sizeOf(read) < stored.count()) {
      String kind = "a collection with equal elements or keys";
      new CborDoubt(place, CborDoubt.conversion(kind, handledType()), stored.count()).note();
    }
    return read;
  }

  private static int sizeOf(@Nullable Object read) {
    if (read instanceof Collection<?> all) {
      return all.size();
    } else if (read instanceof Map<?, ?> map) {
      return map.size();
    }
    return read instanceof scala.collection.Iterable<?> all ? all.size() : Integer.MAX_VALUE;
  }
}

package org.raftactors.codec.cbor;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.core.util.JsonParserSequence;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Warns when Jackson skips a stored value that the class would not write again, whichever
 * annotation is the cause. Such annotations are usual for the web, but the next write erases the
 * value.
 */
final class CborSkipGuard extends CborGuard {

  private static final long serialVersionUID = 1L;

  /**
   * What the guards of one codec share.
   *
   * @param harmless the names that each class may skip
   */
  record Shared(
      ObjectMapper writing, Consumer<String> warnings, Map<Class<?>, Set<String>> harmless) {}

  /** Notes the fields of one value that are skipped. */
  private static final class Watched extends JsonParserDelegate {
    private final JsonStreamContext value = getParsingContext();
    private final List<String> skipped = new ArrayList<>();

    Watched(JsonParser in) {
      super(in);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // A parser has one context for each open container.
    public JsonParser skipChildren() throws IOException {
      JsonStreamContext at = getParsingContext();
      at = currentToken().isStructStart() ? at.getParent() : at;
      // A value whose type is also a field comes from two parsers, and so has two contexts.
      if ((at == value || delegate instanceof JsonParserSequence)
          && at.inObject()
          && !hasToken(JsonToken.VALUE_NULL)) {
        skipped.add(at.getCurrentName());
      }
      return super.skipChildren();
    }
  }

  private final transient Shared shared;

  private CborSkipGuard(JsonDeserializer<?> reader, String place, Shared shared) {
    super(reader, place);
    this.shared = shared;
  }

  /** Returns the reader itself if no annotation lets it skip a field. */
  static JsonDeserializer<?> ifNeeded(
      JsonDeserializer<?> reader, BeanDescription bean, Shared shared) {
    boolean skips =
        !bean.getIgnoredPropertyNames().isEmpty()
            || bean.getClassAnnotations().has(JsonIgnoreProperties.class)
            || bean.getClassAnnotations().has(JsonIncludeProperties.class);
    return skips ? new CborSkipGuard(reader, "", shared) : reader;
  }

  @Override
  CborGuard around(JsonDeserializer<?> reader, String at) {
    return new CborSkipGuard(reader, at, shared);
  }

  @Override
  public @Nullable Object deserialize(JsonParser in, DeserializationContext context)
      throws IOException {
    Watched watched = new Watched(in);
    Object read = _delegatee.deserialize(watched, context);
    if (read != null
        && !watched.skipped.isEmpty()
        && context.isEnabled(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        && !shared
            .harmless
            .computeIfAbsent(read.getClass(), this::harmlessIn)
            .containsAll(watched.skipped)) {
      // It does not name the field, whose name could be the key of a map.
      String text =
          "%s skips a stored field because of an annotation such as @JsonIgnore or ignoreUnknown,"
              + " so storing it again erases that field. If the field is needed, declare it without"
              + " that annotation, and use another class for the web. If it may be lost, remove it"
              + " and name it in @JsonIgnoreProperties";
      shared.warnings.accept(text.formatted(read.getClass().getName()));
    }
    return read;
  }

  /** Derived values are written again, and a listed name without a field is meant to be lost. */
  private Set<String> harmlessIn(Class<?> type) {
    BeanDescription bean =
        shared.writing.getSerializationConfig().introspect(shared.writing.constructType(type));
    JsonIgnoreProperties listed = bean.getClassAnnotations().get(JsonIgnoreProperties.class);
    Set<String> names = new HashSet<>(listed == null ? List.of() : List.of(listed.value()));
    names.add("@type");
    bean.findProperties().forEach(written -> names.add(written.getName()));
    for (CborFields.Field field : CborFields.BY_CLASS.get(type).ignored()) {
      names.remove(CborFields.storedName(field.member()));
    }
    return names;
  }
}

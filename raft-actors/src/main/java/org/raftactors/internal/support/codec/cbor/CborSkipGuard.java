package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.core.util.JsonParserSequence;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a value of which Jackson skips a stored field, whichever annotation is the cause. Such
 * annotations are usual for the web, but the next write would erase the field. {@link
 * CborUnknownFields} decides about the fields that no annotation covers.
 */
final class CborSkipGuard implements CborGuard.Rule {

  /** Notes the fields of one value that are skipped. */
  private static final class Watched extends JsonParserDelegate {
    private final JsonStreamContext value = getParsingContext();
    private final List<String> skipped = new ArrayList<>();
    private @Nullable String typeName;

    Watched(JsonParser in) {
      super(in);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // A parser has one context for each open container.
    public JsonParser skipChildren() throws IOException {
      JsonStreamContext at = getParsingContext();
      at = currentToken().isStructStart() ? at.getParent() : at;
      // A value whose type is also a field comes from two parsers, and so has two contexts.
      if ((at != value && !(delegate instanceof JsonParserSequence))
          || !at.inObject()
          || hasToken(JsonToken.VALUE_NULL)) {
        return super.skipChildren();
      }
      String name = at.getCurrentName();
      if (CborUnknownFields.TYPE.equals(name)) {
        typeName = getText();
      } else if (!CborUnknownFields.skipAndTellIfEmpty(delegate)) {
        skipped.add(name);
      }
      return super.skipChildren();
    }
  }

  private final ObjectMapper writing;
  private final @Nullable BeanProperty field;

  /** The names that each class may skip in this field. A builder can make several classes. */
  private final Map<Class<?>, Set<String>> harmless = new ConcurrentHashMap<>();

  private CborSkipGuard(ObjectMapper writing, @Nullable BeanProperty field) {
    this.writing = writing;
    this.field = field;
  }

  /** The guard stays only where the class, or the field that holds it, has such an annotation. */
  static CborGuard of(JsonDeserializer<?> reader, BeanDescription bean, ObjectMapper writing) {
    boolean skips =
        !bean.getIgnoredPropertyNames().isEmpty()
            || bean.getClassAnnotations().has(JsonIgnoreProperties.class)
            || bean.getClassAnnotations().has(JsonIncludeProperties.class);
    return new CborGuard(
        reader, field -> skips || skipsIn(field) ? new CborSkipGuard(writing, field) : null);
  }

  private static boolean skipsIn(@Nullable BeanProperty field) {
    return field != null
        && Stream.of(JsonIgnoreProperties.class, JsonIncludeProperties.class, JsonUnwrapped.class)
            .anyMatch(annotation -> field.getAnnotation(annotation) != null);
  }

  @Override
  public @Nullable Object read(
      JsonParser in, DeserializationContext context, CborGuard.Jackson jackson) throws IOException {
    Watched watched = new Watched(in);
    Object read = jackson.read(watched);
    if (read == null) {
      return null;
    } else if (watched.typeName != null) {
      CborUnknownFields.checkTypeName(context, read.getClass(), watched.typeName);
    }
    for (String name : watched.skipped) {
      if (harmless.computeIfAbsent(read.getClass(), this::harmlessIn).contains(name)) {
        continue;
      }
      if (context.isEnabled(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)) {
        CborDoubt.noteSkipped(context, problemOf(read.getClass(), name), name);
      } else {
        CborUnknownFields.checkForRenaming(context, read, name);
      }
    }
    return read;
  }

  /** It shows only a name that the class declares, because any other could be the key of a map. */
  private static String problemOf(Class<?> type, String name) {
    boolean isDeclared =
        CborFields.BY_CLASS.get(type).withHidden().stream()
            .anyMatch(it -> CborFields.storedName(it.member()).equals(name));
    return ("%s would skip %s because of an annotation such as @JsonIgnore or ignoreUnknown:"
            + " declare the field without it, or name it in @JsonIgnoreProperties if it may be"
            + " lost")
        .formatted(type.getName(), isDeclared ? "the field \"" + name + "\"" : "a stored field");
  }

  /** Derived values are written again, and a listed name is meant to be lost. */
  private Set<String> harmlessIn(Class<?> type) {
    BeanDescription bean = writing.getSerializationConfig().introspect(writing.constructType(type));
    Set<String> names = new HashSet<>();
    bean.findProperties().forEach(written -> names.add(written.getName()));
    Stream.of(
            bean.getClassAnnotations().get(JsonIncludeProperties.class),
            field == null ? null : field.getAnnotation(JsonIncludeProperties.class))
        .filter(Objects::nonNull)
        .forEach(included -> names.retainAll(List.of(included.value())));
    Stream.of(
            bean.getClassAnnotations().get(JsonIgnoreProperties.class),
            field == null ? null : field.getAnnotation(JsonIgnoreProperties.class))
        .filter(Objects::nonNull)
        .forEach(listed -> names.addAll(List.of(listed.value())));
    return names;
  }
}

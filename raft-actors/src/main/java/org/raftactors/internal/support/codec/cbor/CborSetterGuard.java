package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.CreatorProperty;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Notices that a stored value lacks a primitive which Jackson assigns by a setter, a builder or
 * directly, and that it is therefore 0 or false. Any other initial value is the class's own
 * default. {@link CborMissingFields} covers the parameters of constructors.
 */
final class CborSetterGuard implements CborGuard.Rule {

  private final ObjectMapper writing;

  /** The assigned primitives of one class. */
  private final List<String> names = new ArrayList<>();

  /** A builder can make several classes. */
  private final Map<Class<?>, Map<String, AnnotatedMember>> getters = new ConcurrentHashMap<>();

  private CborSetterGuard(BeanDeserializerBase reader, ObjectMapper writing) {
    this.writing = writing;
    for (var properties = reader.properties(); properties.hasNext(); ) {
      SettableBeanProperty property = properties.next();
      if (property.getType().isPrimitive()
          && !(property instanceof CreatorProperty)
          && !CborReadOnly.marks(property)) {
        names.add(property.getName());
      }
    }
  }

  /** Returns the reader itself if its class has no such primitive. */
  static JsonDeserializer<?> ifNeeded(BeanDeserializerBase reader, ObjectMapper writing) {
    CborSetterGuard rule = new CborSetterGuard(reader, writing);
    if (rule.names.isEmpty()) {
      return reader;
    }
    return new CborGuard(reader, field -> CborGuard.isLenient(field) ? null : rule) {
      private static final long serialVersionUID = 1L;

      @Override
      public void resolve(DeserializationContext context) throws JsonMappingException {
        super.resolve(context);
        rule.names.forEach(name -> rule.watch(reader, name));
      }
    };
  }

  /** Makes the reader of one primitive note that the value has it. */
  private void watch(BeanDeserializerBase reader, String name) {
    int index = names.indexOf(name);
    CborGuard.Rule marking =
        (in, context, jackson) -> {
          if (context.getAttribute(this) instanceof BitSet stored) {
            stored.set(index);
          }
          return jackson.read(in);
        };
    SettableBeanProperty property = reader.findProperty(name);
    if (property != null && property.hasValueDeserializer()) {
      CborGuard guard = new CborGuard(property.getValueDeserializer(), field -> marking);
      reader.replaceProperty(property, property.withValueDeserializer(guard));
    }
  }

  @Override
  public @Nullable Object read(
      JsonParser in, DeserializationContext context, CborGuard.Jackson jackson) throws IOException {
    if (in.currentToken().isScalarValue() || CborExactReader.converts(context)) {
      return jackson.read(in);
    }
    Object outer = context.getAttribute(this);
    BitSet stored = new BitSet();
    context.setAttribute(this, stored);
    Object read = jackson.read(in);
    context.setAttribute(this, outer);
    for (int i = 0; read != null && i < names.size(); i++) {
      if (!stored.get(i)) {
        noteMissing(read, names.get(i));
      }
    }
    return read;
  }

  /** The class that holds a merged value gives it its initial values. */
  @Override
  public boolean coversMerges() {
    return false;
  }

  private void noteMissing(Object read, String name) {
    AnnotatedMember getter = getters.computeIfAbsent(read.getClass(), this::findGetters).get(name);
    if (getter != null && !CborFields.holdsValue(getter.getValue(read))) {
      String advice =
          "the field \"%s\" of %s is missing, and would be read as 0 or false: if it is new, make it an Optional or a wrapper such as Long, or fill it in with a migration"
              .formatted(name, read.getClass().getName());
      CborDoubts.note(advice, "");
    }
  }

  private Map<String, AnnotatedMember> findGetters(Class<?> type) {
    Map<String, AnnotatedMember> found = new HashMap<>();
    BeanDescription bean = writing.getSerializationConfig().introspect(writing.constructType(type));
    for (BeanPropertyDefinition property : bean.findProperties()) {
      AnnotatedMember getter = property.getAccessor();
      if (getter != null) {
        getter.fixAccess(false);
        found.put(property.getName(), getter);
      }
    }
    return found;
  }
}

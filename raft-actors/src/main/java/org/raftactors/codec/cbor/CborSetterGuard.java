package org.raftactors.codec.cbor;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.CreatorProperty;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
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
final class CborSetterGuard extends CborGuard {

  private static final long serialVersionUID = 1L;

  /** The assigned primitives of one class. All guards of that class share them. */
  private static final class Primitives {
    final ObjectMapper writing;
    final List<String> names;

    /** A builder can make several classes. */
    final Map<Class<?>, Map<String, AnnotatedMember>> getters = new ConcurrentHashMap<>();

    Primitives(ObjectMapper writing, List<String> names) {
      this.writing = writing;
      this.names = names;
    }

    Map<String, AnnotatedMember> findGetters(Class<?> type) {
      Map<String, AnnotatedMember> found = new HashMap<>();
      BeanDescription bean =
          writing.getSerializationConfig().introspect(writing.constructType(type));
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

  /** Reads one primitive, and tells the guard of its class. */
  private static final class Marking extends DelegatingDeserializer {
    private static final long serialVersionUID = 1L;

    private final transient Primitives of;
    private final int index;

    Marking(JsonDeserializer<?> reader, Primitives of, int index) {
      super(reader);
      this.of = of;
      this.index = index;
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> reader) {
      return new Marking(reader, of, index);
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
      if (context.getAttribute(of) instanceof BitSet stored) {
        stored.set(index);
      }
      return _delegatee.deserialize(in, context);
    }
  }

  private final transient Primitives primitives;

  private CborSetterGuard(JsonDeserializer<?> reader, String place, Primitives primitives) {
    super(reader, place);
    this.primitives = primitives;
  }

  /** Returns the reader itself if its class has no such primitive. */
  static JsonDeserializer<?> ifNeeded(BeanDeserializerBase reader, ObjectMapper writing) {
    List<String> names = new ArrayList<>();
    for (var properties = reader.properties(); properties.hasNext(); ) {
      SettableBeanProperty property = properties.next();
      if (property.getType().isPrimitive()
          && !(property instanceof CreatorProperty)
          && !CborReadOnly.marks(property)) {
        names.add(property.getName());
      }
    }
    return names.isEmpty()
        ? reader
        : new CborSetterGuard(reader, "", new Primitives(writing, names));
  }

  @Override
  CborGuard around(JsonDeserializer<?> reader, String at) {
    return new CborSetterGuard(reader, at, primitives);
  }

  @Override
  public void resolve(DeserializationContext context) throws JsonMappingException {
    super.resolve(context);
    BeanDeserializerBase reader = (BeanDeserializerBase) _delegatee;
    for (int i = 0; i < primitives.names.size(); i++) {
      SettableBeanProperty property = reader.findProperty(primitives.names.get(i));
      if (property != null && property.hasValueDeserializer()) {
        Marking marking = new Marking(property.getValueDeserializer(), primitives, i);
        reader.replaceProperty(property, property.withValueDeserializer(marking));
      }
    }
  }

  @Override
  public @Nullable Object deserialize(JsonParser in, DeserializationContext context)
      throws IOException {
    if (in.currentToken().isScalarValue() || CborExactReader.converts(context)) {
      return _delegatee.deserialize(in, context);
    }
    Object outer = context.getAttribute(primitives);
    BitSet stored = new BitSet();
    context.setAttribute(primitives, stored);
    Object read = _delegatee.deserialize(in, context);
    context.setAttribute(primitives, outer);
    for (int i = 0; read != null && i < primitives.names.size(); i++) {
      if (!stored.get(i)) {
        noteMissing(read, primitives.names.get(i));
      }
    }
    return read;
  }

  private void noteMissing(Object read, String name) {
    AnnotatedMember getter =
        primitives.getters.computeIfAbsent(read.getClass(), primitives::findGetters).get(name);
    if (getter != null && !CborFields.holdsValue(getter.getValue(read))) {
      String problem =
          "the field \"%s\" of %s is missing, and would be read as 0 or false: if it is new, make it an Optional or a wrapper such as Long, or fill it in with a migration"
              .formatted(name, read.getClass().getName());
      new CborDoubt("", problem, "").note();
    }
  }
}

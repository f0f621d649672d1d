package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.BuilderBasedDeserializer;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import java.lang.reflect.AccessibleObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.CborCodec;
import org.raftactors.internal.support.codec.bounded.Replaying;
import org.raftactors.internal.support.codec.cbor.CborFields.Field;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes each stored {@code Optional} empty that reading has left at null. An empty one is not
 * written, and Jackson supplies it only to a constructor, but not to a setter, a field or a
 * builder. While {@link Replaying}, the field stays null, as it does in the earlier releases.
 */
final class CborOptionals extends BeanDeserializerModifier {

  private static final long serialVersionUID = 1L;
  private static final Logger LOG = LoggerFactory.getLogger(CborCodec.class);

  private static final Map<Class<?>, Object> EMPTY =
      Map.of(
          Optional.class, Optional.empty(),
          OptionalInt.class, OptionalInt.empty(),
          OptionalLong.class, OptionalLong.empty(),
          OptionalDouble.class, OptionalDouble.empty());

  private static final ClassValue<List<Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          List<Field> all =
              type.isRecord() ? List.of() : CborFields.BY_CLASS.get(type).withHidden();
          return all.stream()
              .filter(it -> it.isVisible() || it.getter() != null)
              .filter(it -> EMPTY.containsKey(it.member().getRawType()))
              .toList();
        }
      };

  private final transient Set<AnnotatedMember> warned = ConcurrentHashMap.newKeySet();

  @Override
  public JsonDeserializer<?> modifyDeserializer(
      DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> reader) {
    // The description is that of a builder if there is one.
    if (CborProperties.unwrapped(reader) instanceof BuilderBasedDeserializer) {
      return filling(reader, List.of());
    } else if (bean.isNonStaticInnerClass() || bean.getBeanClass().isRecord()) {
      return reader;
    }
    var others = bean.findProperties().stream().filter(CborOptionals::isOtherOption).toList();
    return others.isEmpty() && FIELDS.get(bean.getBeanClass()).isEmpty()
        ? reader
        : filling(reader, others);
  }

  private CborGuard filling(JsonDeserializer<?> reader, List<BeanPropertyDefinition> others) {
    return new CborGuard(
        reader, field -> (in, context, jackson) -> filled(jackson.read(in), others));
  }

  /** Finds an option whose field has another name, or a type parameter as its type. */
  private static boolean isOtherOption(BeanPropertyDefinition property) {
    return (!property.hasField() || !EMPTY.containsKey(property.getField().getRawType()))
        && EMPTY.containsKey(property.getRawPrimaryType())
        && Stream.of(property.getAccessor(), property.getNonConstructorMutator())
            .allMatch(it -> it != null && ((AccessibleObject) it.getMember()).trySetAccessible());
  }

  private @Nullable Object filled(@Nullable Object read, List<BeanPropertyDefinition> others) {
    if (read == null) {
      return null;
    }
    for (Field field : FIELDS.get(read.getClass())) {
      if (showsNull(field, read)) {
        fill(read, field.member(), field.member().getRawType());
      }
    }
    for (BeanPropertyDefinition property : others) {
      if (showsNull(property, read)) {
        fill(read, property.getNonConstructorMutator(), property.getRawPrimaryType());
      }
    }
    return read;
  }

  private void fill(Object read, AnnotatedMember member, Class<?> type) {
    if (!Replaying.isUnderWay()) {
      Replaying.noteOtherValues();
      member.setValue(read, EMPTY.get(type));
    } else if (warned.add(member)) {
      LOG.warn(
          "A committed entry is applied with null for the empty field \"{}\" of {}. Give that"
              + " field an empty initial value, or use StateStore.recording",
          member.getName(),
          read.getClass().getName());
    }
  }

  /** A getter that fails computes its option from other fields, which a setter could change. */
  private static boolean showsNull(BeanPropertyDefinition property, Object read) {
    try {
      return property.getAccessor().getValue(read) == null;
    } catch (IllegalArgumentException ofGetter) {
      return false;
    }
  }

  /** A getter may replace null by a default or a computed value, and may also fail for it. */
  private static boolean showsNull(Field field, Object read) {
    try {
      return field.member().getValue(read) == null && field.byGetter(read) == null;
    } catch (IllegalArgumentException ofGetter) {
      return true;
    }
  }
}

package org.raftactors.codec.cbor;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.BuilderBasedDeserializer;
import com.fasterxml.jackson.databind.util.ClassUtil;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.raftactors.CborCodec;
import org.raftactors.codec.Replaying;
import org.raftactors.codec.cbor.CborFields.Field;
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

  private final transient Set<Field> warned = ConcurrentHashMap.newKeySet();

  @Override
  public JsonDeserializer<?> modifyDeserializer(
      DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> reader) {
    // The description is that of a builder if there is one.
    boolean isNeeded =
        CborProperties.unwrapped(reader) instanceof BuilderBasedDeserializer
            || (!ClassUtil.isNonStaticInnerClass(bean.getBeanClass())
                && !FIELDS.get(bean.getBeanClass()).isEmpty());
    return isNeeded ? new CborCorrection(reader, (read, in) -> filled(read)) : reader;
  }

  private Object filled(Object read) {
    for (Field field : FIELDS.get(read.getClass())) {
      if (!showsNull(field, read)) {
        continue;
      }
      if (!Replaying.isUnderWay()) {
        Replaying.noteOtherValues();
        field.member().setValue(read, EMPTY.get(field.member().getRawType()));
      } else if (warned.add(field)) {
        LOG.warn(
            "A committed entry is applied with null for the empty field \"{}\" of {}. Give that"
                + " field an empty initial value, or use StateStore.recording",
            field.member().getName(),
            read.getClass().getName());
      }
    }
    return read;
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

package org.raftactors.codec.cbor;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.ValueInstantiators;
import com.fasterxml.jackson.databind.deser.impl.PropertyValueBuffer;
import com.fasterxml.jackson.databind.deser.std.StdValueInstantiator;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.introspect.AnnotatedConstructor;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.raftactors.CborCodec;
import org.raftactors.codec.CodecException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices constructor parameters that an encoded value lacks, for which Jackson passes 0, false or
 * null. A strict reader refuses such a value. Other readers warn once for each primitive; a missing
 * reference may simply be a null that was not written. The codecs for Scala and Kotlin first use
 * the default value of the parameter: Scala's is applied here, and Kotlin's by Jackson's module.
 */
public final class CborMissingFields extends StdValueInstantiator {

  private static final long serialVersionUID = 1L;
  private static final Logger LOG = LoggerFactory.getLogger(CborCodec.class);
  private static final String STRICT = "raft-actors-strict";
  private static final String STRICT_FOR_PRIMITIVES = "raft-actors-strict-for-primitives";

  private record Missing(CborMissingFields of, String field) {}

  /** The last value of a reading that lacked parameters other than options. */
  private record Incomplete(Object value, List<SettableBeanProperty> lacking) {}

  /** What the value that this thread decodes lacks. Jackson refuses unknown fields only later. */
  private static final ThreadLocal<@Nullable Set<Missing>> NOTICED = new ThreadLocal<>();

  private final transient Set<String> reportedUnreadable = ConcurrentHashMap.newKeySet();
  private final transient Set<String> reported = ConcurrentHashMap.newKeySet();

  private final transient ScalaDefaults defaults;

  private CborMissingFields(StdValueInstantiator standard, ScalaDefaults defaults) {
    super(standard);
    this.defaults = defaults;
  }

  /** Returns a module that checks each class which is made by its constructor. */
  static SimpleModule module() {
    return moduleOf(CborMissingFields::checking);
  }

  /** Returns a module that also fills in the default values of Scala classes. */
  static SimpleModule applyingDefaults() {
    return moduleOf(CborMissingFields::withDefaults);
  }

  private static SimpleModule moduleOf(ValueInstantiators instantiators) {
    return new SimpleModule(CborMissingFields.class.getName()) {
      private static final long serialVersionUID = 1L;

      @Override
      public void setupModule(SetupContext context) {
        super.setupModule(context);
        context.addValueInstantiators(instantiators);
      }
    };
  }

  private static ValueInstantiator checking(
      DeserializationConfig config, BeanDescription bean, ValueInstantiator found) {
    Class<?> type = bean.getBeanClass();
    CborLanguage.of(type)
        .filter(language -> language.declaresDefaults(type))
        .ifPresent(
            language ->
                LOG.warn(
                    "{} declares default values, which this codec does not know. A field that was"
                        + " null or is missing can be read as another value. Use {}",
                    type.getName(),
                    language.factory()));
    return found.getClass() == StdValueInstantiator.class && found.canCreateFromObjectWith()
        ? new CborMissingFields((StdValueInstantiator) found, ScalaDefaults.NONE)
        : found;
  }

  private static ValueInstantiator withDefaults(
      DeserializationConfig config, BeanDescription bean, ValueInstantiator found) {
    if (!(found instanceof StdValueInstantiator standard)
        || !found.canCreateFromObjectWith()
        || CborLanguage.KOTLIN.compiled(bean.getBeanClass())) {
      return found;
    }
    boolean byConstructor = standard.getWithArgsCreator() instanceof AnnotatedConstructor;
    return new CborMissingFields(
        standard, byConstructor ? ScalaDefaults.of(bean.getBeanClass()) : ScalaDefaults.NONE);
  }

  public static ObjectReader strict(ObjectReader reader) {
    return reader.withAttribute(STRICT, true);
  }

  /** Returns a reader that refuses a missing primitive, and reads a missing reference as null. */
  public static ObjectReader strictForPrimitives(ObjectReader reader) {
    return reader.withAttribute(STRICT_FOR_PRIMITIVES, true);
  }

  @Override
  public Object createFromObjectWith(
      DeserializationContext context, SettableBeanProperty[] parameters, PropertyValueBuffer values)
      throws IOException {
    List<SettableBeanProperty> lacking = null;
    for (SettableBeanProperty parameter : parameters) {
      if (values.hasParameter(parameter)) {
        continue;
      }
      if (defaults.has(parameter.getCreatorIndex())) {
        values.assignParameter(parameter, defaultOf(context, parameter));
      } else if (!mayBeMissing(parameter)) {
        missing(context, parameter);
        lacking = lacking == null ? new ArrayList<>() : lacking;
        lacking.add(parameter);
      }
    }
    Object value = super.createFromObjectWith(context, parameters, values);
    if (lacking != null) {
      context.setAttribute(Incomplete.class, new Incomplete(value, lacking));
    }
    return value;
  }

  /** Returns what a value lacked. Jackson reports its unknown fields right after making it. */
  @SuppressWarnings("ReferenceEquality") // An equal value may have had all its fields.
  static List<SettableBeanProperty> of(Object value, DeserializationContext context) {
    return context.getAttribute(Incomplete.class) instanceof Incomplete last && last.value == value
        ? last.lacking
        : List.of();
  }

  private @Nullable Object defaultOf(DeserializationContext context, SettableBeanProperty parameter)
      throws IOException {
    try {
      return defaults.get(parameter.getCreatorIndex());
    } catch (ReflectiveOperationException e) {
      throw rewrapCtorProblem(context, e);
    }
  }

  /** Jackson calls {@code Optional} and its relatives reference types. */
  private static boolean mayBeMissing(SettableBeanProperty parameter) {
    return parameter.getType().isReferenceType()
        || parameter.isIgnorable()
        || CborReadOnly.marks(parameter);
  }

  private void missing(DeserializationContext context, SettableBeanProperty parameter)
      throws IOException {
    boolean isPrimitive = parameter.getType().isPrimitive();
    if (context.getAttribute(STRICT) != null
        || (isPrimitive && context.getAttribute(STRICT_FOR_PRIMITIVES) != null)) {
      String forNull = isPrimitive ? "" : "use Codec.of, which allows null, or ";
      String remedy =
          CborLanguage.of(getValueClass())
              .map(language -> "give it a default value and use " + language.factory())
              .orElse(forNull + "make it an Optional");
      String advice =
          "the field \"%s\" of %s is missing or null: %s, or fill it in with a migration. If it was renamed, give it its old name with @JsonProperty"
              .formatted(parameter.getName(), getValueClass().getName(), remedy);
      throw MismatchedInputException.from(context.getParser(), parameter.getType(), advice)
          .withCause(new CodecException(advice));
    } else if (isPrimitive && !reported.contains(parameter.getName())) {
      Set<Missing> noticed = Objects.requireNonNullElseGet(NOTICED.get(), LinkedHashSet::new);
      noticed.add(new Missing(this, parameter.getName()));
      NOTICED.set(noticed);
    }
  }

  /** Warns of the fields that were missing in the value whose decoding has ended on this thread. */
  public static void decodingEnded(boolean succeeded) {
    Set<Missing> noticed = NOTICED.get();
    if (noticed != null) {
      NOTICED.remove();
      noticed.forEach(each -> each.of().warn(each.field(), succeeded));
    }
  }

  private void warn(String field, boolean wasRead) {
    if (!wasRead && reportedUnreadable.add(field)) {
      LOG.warn(
          "A value of {} lacks the field \"{}\", and cannot be read. If the field was renamed, go"
              + " back to the old name, or convert the old values with a migration",
          getValueClass().getName(),
          field);
    } else if (wasRead && reported.add(field)) {
      LOG.warn(
          "A value of {} lacks the field \"{}\", which is read as 0 or false, whatever default the"
              + " class declares. If the field was added, old commands now have another meaning:"
              + " make it an Optional, or fill it in with a migration. CborCodec.strict() refuses"
              + " such values",
          getValueClass().getName(),
          field);
    }
  }
}

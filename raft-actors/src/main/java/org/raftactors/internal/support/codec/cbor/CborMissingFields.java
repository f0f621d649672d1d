package org.raftactors.internal.support.codec.cbor;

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
import java.util.List;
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

  /** The last value of a reading that lacked parameters other than options. */
  private record Incomplete(Object value, List<SettableBeanProperty> lacking) {}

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
      String advice = adviceFor(parameter);
      throw MismatchedInputException.from(context.getParser(), parameter.getType(), advice)
          .withCause(new CodecException(advice));
    } else if (isPrimitive && reported.add(parameter.getName())) {
      LOG.warn(
          "A value lacks a primitive. If that was renamed, the value cannot be read. If it was"
              + " added, it is 0 or false, whatever default the class declares, so old commands"
              + " have another meaning. CborCodec.strict() would refuse the value, because {}",
          adviceFor(parameter));
    }
  }

  private String adviceFor(SettableBeanProperty parameter) {
    String forNull =
        parameter.getType().isPrimitive() ? "" : "use Codec.of, which allows null, or ";
    String remedy =
        CborLanguage.of(getValueClass())
            .map(language -> "give it a default value and use " + language.factory())
            .orElse(forNull + "make it an Optional");
    return "the field \"%s\" of %s is missing or null: %s, or fill it in with a migration. If it was renamed, give it its old name with @JsonProperty"
        .formatted(parameter.getName(), getValueClass().getName(), remedy);
  }
}

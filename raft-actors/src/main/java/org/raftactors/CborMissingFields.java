package org.raftactors;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.impl.PropertyValueBuffer;
import com.fasterxml.jackson.databind.deser.std.StdValueInstantiator;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices constructor parameters that an encoded value lacks, for which Jackson passes 0, false or
 * null. A strict reader refuses such a value. Other readers warn once for each primitive; a missing
 * reference may simply be a null that was not written.
 */
final class CborMissingFields extends StdValueInstantiator {

  private static final long serialVersionUID = 1L;
  private static final Logger LOG = LoggerFactory.getLogger(CborCodec.class);
  private static final String STRICT = "raft-actors-strict";

  private final transient Set<String> reported = ConcurrentHashMap.newKeySet();

  private CborMissingFields(StdValueInstantiator standard) {
    super(standard);
  }

  /** Returns a module that checks each class which is made by its constructor. */
  static SimpleModule module() {
    return new SimpleModule(CborMissingFields.class.getName()) {
      private static final long serialVersionUID = 1L;

      @Override
      public void setupModule(SetupContext context) {
        context.addValueInstantiators(CborMissingFields::checking);
      }
    };
  }

  private static ValueInstantiator checking(
      DeserializationConfig config, BeanDescription bean, ValueInstantiator found) {
    return found.getClass() == StdValueInstantiator.class && found.canCreateFromObjectWith()
        ? new CborMissingFields((StdValueInstantiator) found)
        : found;
  }

  static ObjectReader strict(ObjectReader reader) {
    return reader.withAttribute(STRICT, true);
  }

  @Override
  public Object createFromObjectWith(
      DeserializationContext context, SettableBeanProperty[] parameters, PropertyValueBuffer values)
      throws IOException {
    for (SettableBeanProperty parameter : parameters) {
      if (!values.hasParameter(parameter) && !mayBeMissing(parameter)) {
        missing(context, parameter);
      }
    }
    return super.createFromObjectWith(context, parameters, values);
  }

  /** Jackson calls {@code Optional} and its relatives reference types. */
  private static boolean mayBeMissing(SettableBeanProperty parameter) {
    return parameter.getType().isReferenceType() || parameter.isIgnorable();
  }

  private void missing(DeserializationContext context, SettableBeanProperty parameter)
      throws IOException {
    if (context.getAttribute(STRICT) != null) {
      context.reportInputMismatch(
          parameter,
          "the field \"%s\" of %s is missing or null: make it an Optional, or fill it in with a"
              + " migration",
          parameter.getName(),
          getValueClass().getName());
    } else if (parameter.getType().isPrimitive() && reported.add(parameter.getName())) {
      LOG.warn(
          "A value of {} lacks the field \"{}\", which is read as 0 or false, whatever default the"
              + " class declares. If the field was added, old commands now have another meaning:"
              + " make it an Optional, or fill it in with a migration. CborCodec.strict() refuses"
              + " such values",
          getValueClass().getName(),
          parameter.getName());
    }
  }
}

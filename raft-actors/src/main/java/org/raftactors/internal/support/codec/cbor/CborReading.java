package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.deser.BeanDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.impl.SetterlessProperty;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.util.IgnorePropertiesUtil;
import java.util.List;
import java.util.Set;

/** Jackson's own reader of a class, asked for the names that it takes. Reads nothing itself. */
final class CborReading extends BeanDeserializer {

  private static final long serialVersionUID = 1L;

  private final transient List<BeanPropertyDefinition> definitions;

  CborReading(BeanDeserializerBase reader, BeanDescription read) {
    super(reader);
    this.definitions = read.findProperties();
  }

  /**
   * Tells if a value is read, or skipped on purpose, instead of refused.
   *
   * @param name of the value
   * @param written the names of all values; one that is only another name of a value among them is
   *     not read
   */
  boolean reads(String name, Set<String> written) {
    SettableBeanProperty property = _beanProperties.find(name);
    if (property instanceof SetterlessProperty && getValueType().isRecordType()) {
      return false; // would be added to a collection that the record has made for the caller
    }
    if (property != null) {
      return property.getName().equals(name) || !written.contains(property.getName());
    }
    return _ignoreAllUnknown
        || _anySetter != null
        || _unwrappedPropertyHandler != null
        || isIgnored(name)
        || (_externalTypeIdHandler != null && isSet(name));
  }

  /** Values that the constructor takes, although nothing gives them back. */
  List<String> losses(Set<String> written) {
    return definitions.stream()
        .filter(value -> value.hasConstructorParameter() && !value.isExplicitlyIncluded())
        .map(BeanPropertyDefinition::getName)
        .filter(name -> !written.contains(name) && !isIgnored(name))
        .toList();
  }

  private boolean isIgnored(String name) {
    return IgnorePropertiesUtil.shouldIgnore(name, _ignorableProps, _includableProps);
  }

  /** Properties whose type stands beside them are not among the others. */
  private boolean isSet(String name) {
    return definitions.stream()
        .anyMatch(
            property ->
                property.getName().equals(name)
                    && (property.hasConstructorParameter()
                        || property.hasSetter()
                        || property.hasField()));
  }
}

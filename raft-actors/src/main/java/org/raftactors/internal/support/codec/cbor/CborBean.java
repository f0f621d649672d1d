package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.type.WritableTypeId;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializer;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.Set;

/**
 * Writes a value without what is derived from it, except for the name of its type: with {@code
 * As.EXISTING_PROPERTY}, reading finds the type only there. Only the write itself knows, since such
 * a {@code @JsonTypeInfo} may stand at the property that holds the value.
 */
final class CborBean extends BeanSerializer {

  private static final long serialVersionUID = 1L;

  private final transient Map<String, BeanPropertyWriter> derived;

  CborBean(
      BeanSerializerBase whole,
      Collection<BeanPropertyWriter> written,
      Map<String, BeanPropertyWriter> derived) {
    super(whole, written.toArray(new BeanPropertyWriter[0]), null);
    this.derived = derived;
  }

  private CborBean(CborBean other, Set<String> ignored, Set<String> included) {
    super(other, ignored, included);
    this.derived = other.derived;
  }

  @Override
  protected BeanSerializerBase withByNameInclusion(Set<String> ignored, Set<String> included) {
    return new CborBean(this, ignored, included);
  }

  @Override
  public void serializeWithType(
      Object bean, JsonGenerator out, SerializerProvider provider, TypeSerializer types)
      throws IOException {
    BeanPropertyWriter type =
        types.getTypeInclusion() == JsonTypeInfo.As.EXISTING_PROPERTY
            ? derived.get(types.getPropertyName())
            : null;
    if (type == null) {
      super.serializeWithType(bean, out, provider, types);
      return;
    }
    WritableTypeId start = _typeIdDef(types, bean, JsonToken.START_OBJECT);
    types.writeTypePrefix(out, start);
    out.assignCurrentValue(bean);
    try {
      type.serializeAsField(bean, out, provider);
    } catch (Exception e) {
      wrapAndThrow(provider, e, bean, type.getName());
    }
    serializeFields(bean, out, provider);
    types.writeTypeSuffix(out, start);
  }
}

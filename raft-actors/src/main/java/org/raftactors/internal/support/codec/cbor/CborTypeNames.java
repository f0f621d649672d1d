package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeResolverBuilder;
import com.fasterxml.jackson.databind.jsontype.impl.AsPropertyTypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.impl.StdTypeResolverBuilder;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.codec.CodecException;

/**
 * Finds the class of a value whose stored name is missing or unknown. A value has no name if it was
 * stored before its record joined a sealed type. It belongs to the only class of that type which
 * reads it exactly. Jackson's {@code defaultImpl} can name that class instead, but never takes a
 * value with an unknown name.
 */
final class CborTypeNames extends AsPropertyTypeDeserializer {

  private static final long serialVersionUID = 1L;

  /** Puts this class in the place of Jackson's reader of names. */
  static class Annotations extends JacksonAnnotationIntrospector {
    private static final long serialVersionUID = 1L;

    @Override
    protected TypeResolverBuilder<?> _constructStdTypeResolverBuilder(
        MapperConfig<?> config, JsonTypeInfo.Value settings, JavaType type) {
      return new Builder(settings);
    }
  }

  private static final class Builder extends StdTypeResolverBuilder {
    Builder(JsonTypeInfo.Value settings) {
      super(settings);
    }

    @Override
    public @Nullable TypeDeserializer buildTypeDeserializer(
        DeserializationConfig config, JavaType type, Collection<NamedType> subtypes) {
      TypeDeserializer built = super.buildTypeDeserializer(config, type, subtypes);
      return built != null && built.getClass() == AsPropertyTypeDeserializer.class
          ? new CborTypeNames((AsPropertyTypeDeserializer) built, null)
          : built;
    }
  }

  private CborTypeNames(AsPropertyTypeDeserializer other, @Nullable BeanProperty property) {
    super(other, property);
  }

  @Override
  public TypeDeserializer forProperty(@Nullable BeanProperty property) {
    return new CborTypeNames(this, property);
  }

  @Override
  protected Object _deserializeTypedForId(
      JsonParser in, DeserializationContext context, @Nullable TokenBuffer before, String name)
      throws IOException {
    if (hasDefaultImpl() && _idResolver.typeFromId(context, name) == null) {
      CborDoubt.noteSkipped(context, CborUnknownFields.otherClass(getDefaultImpl()), name);
    }
    return super._deserializeTypedForId(in, context, before, name);
  }

  @Override
  protected Object _deserializeTypedUsingDefaultImpl(
      JsonParser in, DeserializationContext context, @Nullable TokenBuffer fields, String failure)
      throws IOException {
    if (hasDefaultImpl()
        || !_baseType.isAbstract()
        || !_baseType.getRawClass().isSealed()
        || !in.hasToken(JsonToken.END_OBJECT)
        || context.getAnnotationIntrospector().allIntrospectors().stream()
            .noneMatch(CborSealedTypes.class::isInstance)) {
      return super._deserializeTypedUsingDefaultImpl(in, context, fields, failure);
    }
    TokenBuffer stored = context.bufferForInputBuffering(in);
    stored.writeStartObject();
    if (fields != null) {
      stored.append(fields);
    }
    stored.writeEndObject();
    List<Object> fitting = new ArrayList<>();
    for (JavaType each : CborTypes.subtypesOf(context.getConfig(), _baseType)) {
      if (each.isConcrete()) {
        CborExactReader reader = CborExactReader.of(Codec.of(each.getRawClass()));
        JavaType bound = context.constructSpecializedType(_baseType, each.getRawClass());
        Objects.requireNonNull(reader).tryToRead(stored, bound).ifPresent(fitting::add);
      }
    }
    if (fitting.size() == 1) {
      return fitting.get(0);
    }
    String advice =
        ("a stored %s names no class, and fits %s: annotate the type with @JsonTypeInfo(use ="
                + " SIMPLE_NAME, defaultImpl = Old.class), where Old has stored it")
            .formatted(
                baseTypeName(),
                fitting.isEmpty()
                    ? "none"
                    : fitting.stream().map(it -> it.getClass().getSimpleName()).toList());
    throw MismatchedInputException.from(in, _baseType, advice)
        .withCause(new CodecException(advice));
  }
}

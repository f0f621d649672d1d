package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import com.fasterxml.jackson.module.paramnames.ParameterNamesModule;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.raftactors.CborCodec;
import org.raftactors.internal.support.codec.bounded.BoundedCbor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The mappers of {@link CborCodec}. Their settings are the format of logs: whatever changes here,
 * all that was ever written must be read with the same meaning.
 */
public final class CborMappers {

  private static final Logger LOG = LoggerFactory.getLogger(CborCodec.class);
  private static final AnnotationIntrospector STANDARD = new CborTypeNames.Annotations();

  private CborMappers() {}

  /** Dates are instants, and read in UTC. */
  public static CBORMapper inUtc() {
    return checked(forJava(STANDARD).build(), LOG::warn);
  }

  /** Dates are text, with their offset and zone; empty options are left out. */
  public static CBORMapper withOffsets() {
    return checked(omittingAbsent(STANDARD).build(), CborProperties.REFUSED);
  }

  /** Adds sealed types to {@link #withOffsets}, ignores records' getters, and keeps sets' order. */
  public static CBORMapper forRecords() {
    CBORMapper.Builder builder =
        omittingAbsent(new CborSealedTypes())
            .accessorNaming(new CborComponents())
            .addModule(new CborExtraTypes())
            .addModule(new SimpleModule().addAbstractTypeMapping(Set.class, LinkedHashSet.class));
    return checked(builder.build(), CborProperties.REFUSED);
  }

  private static CBORMapper.Builder omittingAbsent(AnnotationIntrospector annotations) {
    return keepingOffsets(forJava(annotations))
        .defaultPropertyInclusion(
            JsonInclude.Value.construct(
                JsonInclude.Include.NON_ABSENT, JsonInclude.Include.USE_DEFAULTS));
  }

  /**
   * Dates are as in {@link #withOffsets}. Null and empty options are written, since a missing field
   * stands for the default value of its parameter.
   */
  public static CBORMapper of(CborLanguage language) {
    CBORMapper.Builder builder =
        keepingOffsets(common(STANDARD))
            // A later module is asked first, and Kotlin's must get Jackson's own instantiator.
            .addModules(CborMissingFields.applyingDefaults(), CborErasedTypes.module())
            .addModule(language.module())
            // Scala's module would put the default value in the place of a written None, too.
            .disable(MapperFeature.APPLY_DEFAULT_VALUES)
            // Kotlin's module reads a value class as if it were the whole input. The codec makes
            // this check for the real input.
            .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .disable(MapperFeature.USE_GETTERS_AS_SETTERS)
            .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
            .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES);
    return checked(builder.build(), CborProperties.REFUSED);
  }

  private static CBORMapper.Builder keepingOffsets(CBORMapper.Builder builder) {
    return builder
        .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
        .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
        .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
        // Migrations read into a tree, which must keep the scale of amounts.
        .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES);
  }

  private static CBORMapper.Builder forJava(AnnotationIntrospector annotations) {
    return common(annotations)
        .addModule(CborMissingFields.module().setDeserializerModifier(new CborOptionals()));
  }

  private static CBORMapper.Builder common(AnnotationIntrospector annotations) {
    // Writing has none of these limits. What may be nested is the same for both.
    StreamReadConstraints limits =
        StreamReadConstraints.builder()
            .maxNameLength(Integer.MAX_VALUE)
            .maxNumberLength(Integer.MAX_VALUE)
            .maxStringLength(Integer.MAX_VALUE)
            .build();
    return CBORMapper.builder(CBORFactory.builder().streamReadConstraints(limits).build())
        .annotationIntrospector(annotations)
        .addModules(new ParameterNamesModule(), new Jdk8Module(), new JavaTimeModule())
        .addModule(CborSeconds.module())
        .addHandler(new CborUnknownFields())
        .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
  }

  /**
   * Returns a reader for a type. Jackson keeps a table of the names that it has read, and copies it
   * for each value that has a new name. So a type with maps is read without that table.
   */
  static ObjectReader readerFor(CBORMapper mapper, Class<?> type) {
    ObjectReader reader = mapper.readerFor(type);
    if (!CborTypes.hasMaps(mapper.getSerializationConfig(), type)) {
      return reader;
    }
    CBORFactory withoutTable =
        mapper
            .getFactory()
            .rebuild()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(mapper.getFactory().streamReadConstraints())
            .build();
    withoutTable.setCodec(mapper);
    return reader.with(withoutTable);
  }

  private static CBORMapper checked(CBORMapper mapper, Consumer<String> lossy) {
    mapper.setSerializerFactory(
        mapper
            .getSerializerFactory()
            .withSerializerModifier(new BoundedCbor.KeysOfMaps())
            .withSerializerModifier(new CborProperties(mapper, lossy))
            .withSerializerModifier(new CborOrder()));
    return mapper;
  }
}

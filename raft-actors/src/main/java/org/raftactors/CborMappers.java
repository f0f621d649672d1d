package org.raftactors;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import com.fasterxml.jackson.module.paramnames.ParameterNamesModule;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The mappers of {@link CborCodec}. Their settings are the format of logs: whatever changes here,
 * all that was ever written must be read with the same meaning.
 */
final class CborMappers {

  private static final Logger LOG = LoggerFactory.getLogger(CborCodec.class);

  private CborMappers() {}

  /** Dates are instants, and read in UTC. */
  static CBORMapper inUtc() {
    return checked(common().build(), LOG::warn);
  }

  /** Dates are text, with their offset and zone; empty options are left out. */
  static CBORMapper withOffsets() {
    CBORMapper.Builder builder =
        common()
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
            .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
            .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .defaultPropertyInclusion(
                JsonInclude.Value.construct(
                    JsonInclude.Include.NON_ABSENT, JsonInclude.Include.USE_DEFAULTS))
            // Migrations read into a tree, which must keep the scale of amounts.
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES);
    return checked(builder.build(), CborProperties.REFUSED);
  }

  /** For comparing: whatever a value consists of, with dates as instants. */
  static CBORMapper ofAllFields() {
    return CBORMapper.builder()
        .addModules(new Jdk8Module(), new JavaTimeModule())
        .visibility(PropertyAccessor.ALL, Visibility.NONE)
        .visibility(PropertyAccessor.FIELD, Visibility.ANY)
        .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
        .build();
  }

  private static CBORMapper.Builder common() {
    // Writing has none of these limits. What may be nested is the same for both.
    StreamReadConstraints limits =
        StreamReadConstraints.builder()
            .maxNameLength(Integer.MAX_VALUE)
            .maxNumberLength(Integer.MAX_VALUE)
            .maxStringLength(Integer.MAX_VALUE)
            .build();
    return CBORMapper.builder(CBORFactory.builder().streamReadConstraints(limits).build())
        .addModules(new ParameterNamesModule(), new Jdk8Module(), new JavaTimeModule())
        .addModule(CborMissingFields.module())
        .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
  }

  private static CBORMapper checked(CBORMapper mapper, Consumer<String> lossy) {
    mapper.setSerializerFactory(
        mapper.getSerializerFactory().withSerializerModifier(new CborProperties(mapper, lossy)));
    return mapper;
  }
}

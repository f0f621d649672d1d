package org.raftactors.http;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import com.fasterxml.jackson.databind.exc.InvalidNullException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.type.LogicalType;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import org.raftactors.http.WebCall.BadRequestException;

/** Reads JSON strictly, and names the field of each fault. It shares nothing with the codecs. */
final class WebJson {

  private static final StreamReadConstraints DEPTH =
      StreamReadConstraints.builder().maxNestingDepth(64).build();
  private static final List<CoercionInputShape> NOT_TEXT =
      List.of(CoercionInputShape.Integer, CoercionInputShape.Float, CoercionInputShape.Boolean);

  static final ObjectMapper MAPPER =
      JsonMapper.builder(JsonFactory.builder().streamReadConstraints(DEPTH).build())
          .addModules(new Jdk8Module(), new JavaTimeModule(), ExactValues.module())
          .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
          .defaultSetterInfo(JsonSetter.Value.construct(Nulls.FAIL, Nulls.FAIL))
          .withConfigOverride(
              Optional.class, it -> it.setSetterInfo(JsonSetter.Value.forValueNulls(Nulls.SET)))
          .defaultLeniency(false) // A date would otherwise drop the time and zone of an instant.
          .withCoercionConfigDefaults(it -> it.setAcceptBlankAsEmpty(false)) // " " would be 0.
          .withCoercionConfig(
              LogicalType.Textual,
              it -> NOT_TEXT.forEach(shape -> it.setCoercion(shape, CoercionAction.Fail)))
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
          .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
          .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
          .build();

  private WebJson() {}

  static <T> T read(byte[] body, Class<T> type) {
    try (JsonParser parser = MAPPER.createParser(body)) {
      T value = parser.nextToken() == null ? null : MAPPER.readValue(parser, type);
      if (value == null || parser.nextToken() != null) {
        throw new BadRequestException("The body must be one value in JSON.");
      }
      return value;
    } catch (InvalidDefinitionException faultOfTheType) {
      throw new UncheckedIOException(faultOfTheType);
    } catch (IOException e) {
      var path = new StringBuilder();
      if (e instanceof JsonMappingException mapping) {
        for (var step : mapping.getPath()) {
          path.append(
              step.getIndex() < 0 ? "." + step.getFieldName() : "[" + step.getIndex() + "]");
        }
      }
      String field = "The field '" + path.toString().replaceFirst("^\\.", "") + "' ";
      throw new BadRequestException((path.isEmpty() ? "The body " : field) + fault(e));
    }
  }

  private static String fault(IOException e) {
    if (e instanceof InvalidNullException) {
      return "is missing or null.";
    } else if (e instanceof UnrecognizedPropertyException unknown) {
      return "is unknown. The fields are " + unknown.getKnownPropertyIds() + ".";
    } else if (e instanceof ValueInstantiationException && e.getCause() != null) {
      return "is not valid: " + e.getCause().getMessage();
    } else if (e instanceof MismatchedInputException wrong && wrong.getTargetType() != null) {
      Class<?> type = wrong.getTargetType();
      return type.isEnum()
          ? "must be one of " + List.of(type.getEnumConstants()) + "."
          : "must have the type " + (type.isRecord() ? "object" : type.getSimpleName()) + ".";
    }
    return "is not valid JSON: " + (e instanceof JacksonException it ? it.getOriginalMessage() : e);
  }
}

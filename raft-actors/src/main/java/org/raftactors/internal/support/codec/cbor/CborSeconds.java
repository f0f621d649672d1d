package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.time.temporal.Temporal;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Makes a time that is stored as decimal seconds mean the same with every supported Jackson. Older
 * versions add the fraction of a negative number instead of subtracting it. They read a duration of
 * -1.5 s as -0.5 s, and write the instant 1.5 s before 1970 as -2.5.
 */
final class CborSeconds extends JsonSerializer<Temporal> implements ContextualSerializer {

  private static final Set<Class<?>> INSTANTS =
      Set.of(Instant.class, OffsetDateTime.class, ZonedDateTime.class);

  private final JsonSerializer<Temporal> writer;

  @SuppressWarnings("unchecked") // It is the writer of one of the instants.
  private CborSeconds(JsonSerializer<?> writer) {
    this.writer = (JsonSerializer<Temporal>) writer;
  }

  static SimpleModule module() {
    return new SimpleModule(CborSeconds.class.getName())
        .setSerializerModifier(new Writing())
        .setDeserializerModifier(new Reading());
  }

  private static final class Writing extends BeanSerializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public JsonSerializer<?> modifySerializer(
        SerializationConfig config, BeanDescription bean, JsonSerializer<?> writer) {
      return INSTANTS.contains(bean.getBeanClass()) ? new CborSeconds(writer) : writer;
    }
  }

  private static final class Reading extends BeanDeserializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public JsonDeserializer<?> modifyDeserializer(
        DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> reader) {
      return bean.getBeanClass() == Duration.class || INSTANTS.contains(bean.getBeanClass())
          ? new CborGuard(reader, field -> CborSeconds::read)
          : reader;
    }
  }

  private static @Nullable Object read(
      JsonParser in, DeserializationContext context, CborGuard.Jackson jackson) throws IOException {
    Object read = jackson.read(in);
    if (read == null
        || !in.hasToken(JsonToken.VALUE_NUMBER_FLOAT)
        || !(in.getNumberValue() instanceof BigDecimal seconds)
        || seconds.signum() >= 0
        || seconds.scale() != CborItems.SCALE_OF_SECONDS) {
      return read;
    }
    long nanos = seconds.remainder(BigDecimal.ONE).movePointRight(seconds.scale()).longValue();
    Duration exact = Duration.ofSeconds(seconds.longValue(), nanos);
    return read instanceof Temporal time
        ? time.plus(Duration.between(Instant.from(time), Instant.EPOCH.plus(exact)))
        : exact;
  }

  @Override
  public JsonSerializer<?> createContextual(
      SerializerProvider provider, @Nullable BeanProperty property) throws JsonMappingException {
    return new CborSeconds(provider.handlePrimaryContextualization(writer, property));
  }

  @Override
  public void serialize(Temporal time, JsonGenerator out, SerializerProvider provider)
      throws IOException {
    writer.serialize(time, correcting(out, Instant.from(time)), provider);
  }

  @Override
  public void serializeWithType(
      Temporal time, JsonGenerator out, SerializerProvider provider, TypeSerializer types)
      throws IOException {
    writer.serializeWithType(time, correcting(out, Instant.from(time)), provider, types);
  }

  private static JsonGenerator correcting(JsonGenerator out, Instant time) {
    if (time.getEpochSecond() >= 0) {
      return out;
    }
    return new JsonGeneratorDelegate(out) {
      @Override
      public void writeNumber(BigDecimal ofThisVersion) throws IOException {
        BigDecimal fraction = BigDecimal.valueOf(time.getNano(), CborItems.SCALE_OF_SECONDS);
        delegate.writeNumber(fraction.add(BigDecimal.valueOf(time.getEpochSecond())));
      }
    };
  }
}

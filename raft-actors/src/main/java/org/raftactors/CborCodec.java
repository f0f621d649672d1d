package org.raftactors;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import org.apache.pekko.serialization.jackson.JacksonMigration;
import org.jspecify.annotations.Nullable;

/**
 * A codec for records, and for anything else that Jackson can handle, as CBOR. Sealed interfaces
 * need Jackson's {@code @JsonTypeInfo} and {@code @JsonSubTypes}.
 *
 * <p>Derived values, such as that of a method {@code isEmpty()}, are left out where reading would
 * refuse them. A class whose constructor takes a value that nothing gives back, such as a field
 * without a getter or a Scala case class, would lose it: {@link #evolving(Class)} refuses the first
 * value of such a class, {@link #of} warns.
 *
 * <p>Fields that the class does not know are refused: a replica of an older release must not apply
 * a part of a command that a newer one applies as a whole. So is text that is not UTF-8: half a
 * surrogate pair can neither be written nor read.
 *
 * <p>New logs are best begun with {@link #evolving(Class)}, whose commands can change later, and
 * whose dates keep their offset. {@link #of} writes an {@code OffsetDateTime} or {@code
 * ZonedDateTime} as the instant that it is, and reads it in UTC.
 *
 * @param <T> the values
 */
public final class CborCodec<T> implements Codec<T> {

  private final Class<T> type;
  private final ObjectWriter writer;
  private final ObjectReader reader;
  private final CBORMapper mapper;
  private final @Nullable JacksonMigration migration;

  private CborCodec(Class<T> type, CBORMapper mapper, @Nullable JacksonMigration migration) {
    this.type = type;
    this.mapper = mapper;
    this.writer = mapper.writerFor(type);
    this.reader = mapper.readerFor(type);
    this.migration = migration;
  }

  private CborCodec(CborCodec<T> other, ObjectReader reader) {
    this.type = other.type;
    this.mapper = other.mapper;
    this.writer = other.writer;
    this.reader = reader;
    this.migration = other.migration;
  }

  /**
   * A codec for one class.
   *
   * @param type the class, or the interface that several classes implement
   * @param <T> the values
   * @return the codec, to be made once and kept
   */
  public static <T> CborCodec<T> of(Class<T> type) {
    return new CborCodec<>(type, CborMappers.inUtc(), null);
  }

  /**
   * A codec for a class that may change while values of its present form stand in the log. Empty
   * {@code Optional}s are not written, so one can be added at any time; for other changes there is
   * {@link #evolving(Class, JacksonMigration)}. Dates keep their offset and zone.
   *
   * <p>It reads what {@link #of} has written, and what it writes is read by {@link #of}, though
   * with dates in UTC: if there are any, change from one to the other while all nodes are stopped.
   *
   * @param type the class, or the interface that several classes implement
   * @param <T> the values
   * @return the codec, to be made once and kept
   */
  public static <T> CborCodec<T> evolving(Class<T> type) {
    return new CborCodec<>(type, CborMappers.withOffsets(), null);
  }

  /**
   * The same for a class that has changed. Values carry the version of their form; the migration
   * turns older ones, and newer ones up to its {@code supportedForwardVersion}, into the present
   * one. What was written without a migration has version 1. Names of classes are not written, so
   * {@code transformClassName} is not called.
   *
   * @param type the class, or the interface that several classes implement
   * @param migration from other versions to the present one, {@code currentVersion}, 1 to 65535
   * @param <T> the values
   * @return the codec, to be made once and kept
   * @throws IllegalArgumentException if the version is out of range
   */
  public static <T> CborCodec<T> evolving(Class<T> type, JacksonMigration migration) {
    CborVersion.check(migration.currentVersion());
    return new CborCodec<>(type, CborMappers.withOffsets(), migration);
  }

  /**
   * The same codec, except that it refuses a value which lacks a constructor parameter other than
   * an {@code Optional}. Without this, a missing number is read as 0 with a warning, and a missing
   * object as null, so a field that is added later changes the meaning of old commands.
   *
   * <p>{@link #evolving(Class)} does not write null fields, so its strict form refuses them, too.
   * Use it for a log that has such commands only together with a migration.
   *
   * @return a codec that writes the same bytes
   */
  public CborCodec<T> strict() {
    return new CborCodec<>(this, CborMissingFields.strict(reader));
  }

  @Override
  public byte[] encode(T value) {
    if (value == null) {
      throw new IllegalArgumentException("null is no " + type.getName());
    }
    try {
      byte[] bytes = writer.writeValueAsBytes(value);
      return migration == null ? bytes : CborVersion.mark(bytes, migration.currentVersion());
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(
          "cannot write " + value.getClass().getName() + " as CBOR: " + e.getOriginalMessage(), e);
    }
  }

  @Override
  public T decode(byte[] bytes, int offset, int length) {
    try {
      int version = CborVersion.of(bytes, offset, length);
      int header = CborVersion.headerBytes(version);
      CborText.check(bytes, offset + header, length - header);
      T value = read(bytes, offset + header, length - header, version);
      if (value == null) {
        throw new IllegalArgumentException("CBOR holds null instead of " + type.getName());
      }
      return value;
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException(
          length + " bytes are not CBOR of " + type.getName() + ": a text in them is not UTF-8", e);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          length + " bytes are not CBOR of " + type.getName() + ": " + e.getMessage(), e);
    }
  }

  private @Nullable T read(byte[] bytes, int offset, int length, int version) throws IOException {
    JacksonMigration known = migration;
    int current = known == null ? CborVersion.FIRST : known.currentVersion();
    if (version == current) {
      return reader.readValue(bytes, offset, length);
    }
    int newest = known == null ? current : Math.max(current, known.supportedForwardVersion());
    if (known == null || version > newest) {
      throw new IllegalArgumentException(
          "%s was written in version %d, this release reads up to %d: upgrade it first"
              .formatted(type.getName(), version, newest));
    }
    JsonNode tree = mapper.readTree(bytes, offset, length);
    return reader.readValue(known.transform(version, tree));
  }

  /**
   * Tells if two values are the same but for the offsets and zones of their dates, which {@link
   * #of} does not keep.
   */
  boolean areSameInUtc(T one, T other) {
    CBORMapper fields = CborMappers.ofAllFields();
    return fields.valueToTree(one).equals(fields.<JsonNode>valueToTree(other));
  }
}

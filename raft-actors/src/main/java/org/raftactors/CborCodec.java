package org.raftactors;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.exc.InvalidTypeIdException;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.util.function.UnaryOperator;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.serialization.jackson.JacksonMigration;
import org.jspecify.annotations.Nullable;
import org.raftactors.codec.CodecException;
import org.raftactors.internal.support.codec.bounded.BoundedCbor;
import org.raftactors.internal.support.codec.bounded.CborDepth;
import org.raftactors.internal.support.codec.bounded.CborHeads;
import org.raftactors.internal.support.codec.bounded.LargeStack;
import org.raftactors.internal.support.codec.bounded.TextMark;
import org.raftactors.internal.support.codec.cbor.CborErasedTypes;
import org.raftactors.internal.support.codec.cbor.CborExactReader;
import org.raftactors.internal.support.codec.cbor.CborLanguage;
import org.raftactors.internal.support.codec.cbor.CborMappers;
import org.raftactors.internal.support.codec.cbor.CborMigratedItems;
import org.raftactors.internal.support.codec.cbor.CborMissingFields;
import org.raftactors.internal.support.codec.cbor.CborRemedies;
import org.raftactors.internal.support.codec.cbor.CborSealedTypes;
import org.raftactors.internal.support.codec.cbor.CborText;
import org.raftactors.internal.support.codec.cbor.CborVersion;
import org.raftactors.internal.support.pekko.Versions;

/**
 * A codec for records, and for anything else that Jackson can handle, as CBOR. Most programs get
 * theirs from {@link Codecs#of} and {@link Codec#of}, which use {@link #forJava(Class)}. With the
 * other factories, sealed interfaces need Jackson's {@code @JsonTypeInfo} and
 * {@code @JsonSubTypes}.
 *
 * <p>Derived values, such as that of a method {@code isEmpty()}, are left out where reading would
 * refuse them. A class whose constructor takes a value that nothing gives back, such as a field
 * without a getter, would lose it: {@link #evolving(Class)} refuses the first value of such a
 * class, {@link #of} warns.
 *
 * <p>The order of {@code Set.of}, {@code Map.of} and their {@code copyOf} differs between JVMs.
 * They are written sorted if their elements or keys are strings, integers, longs, UUIDs or
 * constants of one enum. So is a {@code HashSet} of enum constants. Other collections keep their
 * order.
 *
 * <p>Scala and Kotlin classes need {@link #forScala(Class)} and {@link #forKotlin(Class)}. No codec
 * uses a Jackson module merely because it is on the class path.
 *
 * <p>Fields that the class does not know are refused: a replica of an older release must not apply
 * a part of a command that a newer one applies as a whole. Jackson's {@code ignoreUnknown} does not
 * change that. Only an empty list or set is skipped, and a field that {@code @JsonIgnoreProperties}
 * names. Text that is not UTF-8 is refused too: half a surrogate pair can neither be written nor
 * read.
 *
 * <p>{@link #of} writes an {@code OffsetDateTime} or {@code ZonedDateTime} as the instant that it
 * is, and reads it in UTC. So a new command, row, message or result with another offset is refused.
 *
 * <h2>Switching to the codecs for Scala and Kotlin</h2>
 *
 * <p>{@link #of} and {@link #evolving(Class)} read and write Scala classes with
 * {@code @BeanProperty}, and Kotlin classes that were compiled with {@code javaParameters}. They do
 * not know default values, and log a warning for each primitive that a value lacks. They refuse a
 * case class without any bean property.
 *
 * <p>{@code forScala} and {@code forKotlin} read the bytes that these codecs have written for a
 * simple class, but the meaning differs in the cases below. If none of them applies to the log and
 * the snapshots, the codec can be switched in a rolling upgrade. Otherwise keep the old codec.
 *
 * <ul>
 *   <li>A field that was added later was read as 0, false or null. It is now read as its default
 *       value, or is an error.
 *   <li>A null that {@code evolving} has left out is now read as the default value. Without a
 *       default value, it is an error unless the field is nullable in Kotlin.
 *   <li>A field that is named after its getter, such as {@code ok} for {@code isOk}, is now an
 *       error, unless {@code @JsonProperty} gives that name.
 *   <li>A date that was written with an offset or zone now keeps it, whereas {@code of} read it in
 *       UTC.
 * </ul>
 *
 * <p>Jackson 2.17 and 2.18.0 refuse a {@code ZonedDateTime} whose format is a pattern. With {@code
 * of}, they also refuse times at the limits of their types, such as {@code OffsetDateTime.MAX}.
 * Keep a newer Jackson if you store these.
 *
 * @param <T> the values
 */
public final class CborCodec<T> implements Codec<T> {

  /**
   * How a codec reads.
   *
   * @param isDefault true if it reads all that {@link #forJava(Class)} writes
   */
  private record Reading(UnaryOperator<ObjectReader> options, boolean isExact, boolean isDefault) {
    static final Reading LENIENT = new Reading(UnaryOperator.identity(), false, false);

    UnaryOperator<ObjectReader> and(UnaryOperator<ObjectReader> option) {
      return reader -> option.apply(options.apply(reader));
    }
  }

  private final Class<T> type;
  private final CBORMapper mapper;
  private final ObjectWriter writer;
  private final Reading reading;
  private final ObjectReader reader;
  private final CborExactReader exactReader;
  private final @Nullable JacksonMigration migration;
  private final @Nullable CborLanguage language;

  private CborCodec(
      Class<T> type,
      CBORMapper mapper,
      @Nullable JacksonMigration migration,
      @Nullable CborLanguage language,
      Reading reading) {
    UnaryOperator<ObjectReader> options =
        reading.and(it -> it.with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS));
    this.type = type;
    this.mapper = mapper;
    this.writer = mapper.writerFor(type);
    this.reading = reading;
    this.reader = options.apply(mapper.readerFor(type));
    this.exactReader =
        new CborExactReader(
            type, mapper, options, reading.isExact(), reading.isDefault(), language);
    this.migration = migration;
    this.language = language;
  }

  private CborCodec<T> with(Reading other) {
    return new CborCodec<>(type, mapper, migration, language, other);
  }

  /**
   * A codec for one class.
   *
   * @param type the class, or the interface that several classes implement
   * @param <T> the values
   * @return the codec, to be made once and kept
   */
  public static <T> CborCodec<T> of(Class<T> type) {
    Versions.requireForCodec();
    return new CborCodec<>(type, CborMappers.inUtc(), null, null, Reading.LENIENT);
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
    Versions.requireForCodec();
    return new CborCodec<>(type, CborMappers.withOffsets(), null, null, Reading.LENIENT);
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
    Versions.requireForCodec();
    return new CborCodec<>(type, CborMappers.withOffsets(), migration, null, Reading.LENIENT);
  }

  /**
   * A codec for Java records and sealed types, with the options that are safe across deployments.
   * It differs from {@link #evolving(Class)} in these rules:
   *
   * <ul>
   *   <li>A sealed type needs no annotation. Each value stores the simple name of its class, unless
   *       {@code @JsonTypeName} or {@code @JsonSubTypes} gives another name. If the type has
   *       {@code @JsonTypeInfo}, that annotation decides the form and the default names.
   *   <li>A value that was stored before its record joined a sealed type is read as the only class
   *       of that type which reads it exactly, or else refused.
   *   <li>A record is stored by its components. Getters without a Jackson annotation are ignored.
   *   <li>A missing primitive parameter of a constructor is refused. Nulls and empty {@code
   *       Optional}s are not written, and a missing reference is read as null or as empty.
   *   <li>A {@code Set} is read in the order in which it was written.
   *   <li>It is {@link #exact()}, so a field whose type has changed is not converted to another
   *       value.
   * </ul>
   *
   * @param type the class, or the sealed type that several classes implement
   * @param <T> the values
   * @return the codec, to be made once and kept
   * @throws IllegalArgumentException if two classes of a type have the same stored name
   */
  public static <T> CborCodec<T> forJava(Class<T> type) {
    return forRecords(type, null);
  }

  /**
   * The same as {@link #forJava(Class)} for a class that has changed.
   *
   * @param type the class, or the sealed type that several classes implement
   * @param migration as for {@link #evolving(Class, JacksonMigration)}
   * @param <T> the values
   * @return the codec, to be made once and kept
   * @throws IllegalArgumentException if the type is refused, or the version is out of range
   */
  public static <T> CborCodec<T> forJava(Class<T> type, JacksonMigration migration) {
    CborVersion.check(migration.currentVersion());
    return forRecords(type, migration);
  }

  private static <T> CborCodec<T> forRecords(Class<T> type, @Nullable JacksonMigration migration) {
    Versions.requireForCodec();
    CBORMapper mapper = CborMappers.forRecords();
    CborSealedTypes.checkNames(mapper.getSerializationConfig(), type);
    Reading reading = new Reading(CborMissingFields::strictForPrimitives, true, true);
    return new CborCodec<>(type, mapper, migration, null, reading);
  }

  /**
   * A codec for Scala case classes, case objects, options and collections. Sealed traits need
   * {@code @JsonTypeInfo} and {@code @JsonSubTypes}.
   *
   * <p>Every field is written, including {@code None}. A field that an older value lacks gets the
   * default value of its parameter, which must therefore be a constant that never changes. Without
   * a default, a missing {@code Option} is {@code None}, and any other missing field is refused.
   *
   * <p>{@link #encode} reads each value back, and refuses a value that cannot be read or comes back
   * unequal. It also refuses a field such as {@code Option[Long]}, whose element type the compiler
   * erases, unless {@code @JsonDeserialize(contentAs = ...)} names that type.
   *
   * <p>For the keys of a map, as in {@code Map[Long, String]}, use {@code keyAs} instead of {@code
   * contentAs}. For a nested type or a tuple, such as {@code Map[String, List[Long]]}, write {@code
   * java.lang.Long}, or put the number into a case class. Fields of the type {@code Any} are
   * refused.
   *
   * <p>Reading back refuses a command before it is sent, and a snapshot before it replaces the log.
   * It costs one decoding more, and memory for a second copy of the value, so encode a large state
   * in pieces. If {@code equals} compares a part of a value by identity, as it does with an array,
   * the codec checks only that the value can be read. Dates keep their offset and zone.
   *
   * <p>Older nodes refuse a field that they do not know. So give a new field the default {@code
   * None} and {@code @JsonInclude(NON_ABSENT)}, and fill it only when all nodes run the new
   * version. An {@code enum} of Scala 3 that has a case with parameters is refused, so use a sealed
   * trait.
   *
   * @param type the class, or the trait that several classes extend
   * @param <T> the values
   * @return the codec, to be made once and kept
   * @throws IllegalArgumentException if the type is itself a collection, an option or {@code Any}
   */
  public static <T> CborCodec<T> forScala(Class<T> type) {
    return forLanguage(CborLanguage.SCALA, type, null);
  }

  /**
   * The same as {@link #forScala(Class)} for a class that has changed.
   *
   * @param type the class, or the trait that several classes extend
   * @param migration as for {@link #evolving(Class, JacksonMigration)}
   * @param <T> the values
   * @return the codec, to be made once and kept
   * @throws IllegalArgumentException if the type is refused, or the version is out of range
   */
  public static <T> CborCodec<T> forScala(Class<T> type, JacksonMigration migration) {
    CborVersion.check(migration.currentVersion());
    return forLanguage(CborLanguage.SCALA, type, migration);
  }

  /**
   * A codec for Kotlin data classes and objects. Sealed classes need {@code @JsonTypeInfo}. The
   * application must depend on {@code com.fasterxml.jackson.module:jackson-module-kotlin}.
   *
   * <p>Every field is written, including null. A field that an older value lacks gets the default
   * value of its parameter, which must therefore be a constant that never changes. Without a
   * default, a missing nullable field is null, and any other missing field is refused.
   *
   * <p>{@link #encode} reads each value back, and refuses a value that cannot be read or comes back
   * unequal.
   *
   * <p>Fields of the type {@code Any} are refused. Dates, and the cost and limits of reading back,
   * are as with {@link #forScala(Class)}.
   *
   * <p>Older nodes refuse a field that they do not know. So give a new field the default null and
   * {@code @get:JsonInclude(NON_NULL)}, and fill it only when all nodes run the new version. Value
   * classes are supported, and a sealed type needs no list of its classes.
   *
   * @param type the class, or the sealed class or interface that several classes extend
   * @param <T> the values
   * @return the codec, to be made once and kept
   * @throws IllegalArgumentException if the type is itself a collection or {@code Any}
   * @throws IllegalStateException if Jackson's Kotlin module is not on the class path
   */
  public static <T> CborCodec<T> forKotlin(Class<T> type) {
    return forLanguage(CborLanguage.KOTLIN, type, null);
  }

  /**
   * The same as {@link #forKotlin(Class)} for a class that has changed.
   *
   * @param type the class, or the sealed class or interface that several classes extend
   * @param migration as for {@link #evolving(Class, JacksonMigration)}
   * @param <T> the values
   * @return the codec, to be made once and kept
   * @throws IllegalArgumentException if the type is refused, or the version is out of range
   * @throws IllegalStateException if Jackson's Kotlin module is not on the class path
   */
  public static <T> CborCodec<T> forKotlin(Class<T> type, JacksonMigration migration) {
    CborVersion.check(migration.currentVersion());
    return forLanguage(CborLanguage.KOTLIN, type, migration);
  }

  private static <T> CborCodec<T> forLanguage(
      CborLanguage language, Class<T> type, @Nullable JacksonMigration migration) {
    Versions.requireForCodec();
    CBORMapper mapper = CborMappers.of(language);
    CborErasedTypes.checkRoot(mapper.constructType(type));
    Reading reading = new Reading(CborMissingFields::strict, true, false);
    return new CborCodec<>(type, mapper, migration, language, reading);
  }

  /**
   * The same codec, except that it refuses a value which lacks a constructor parameter other than
   * an {@code Optional}. Without this, a missing number is read as 0 with a warning, and a missing
   * object as null, so a field that is added later changes the meaning of old commands.
   *
   * <p>{@link #evolving(Class)} does not write null fields, so its strict form cannot read a value
   * that had one. {@link #forJava(Class)} reads such values. The codecs for Scala and Kotlin are
   * always strict.
   *
   * <p>If it is switched on later without a migration, a replica waits at the first old command
   * that lacks a field. Both this check and the warning cover only constructor parameters. For a
   * field that Jackson assigns directly or through a setter, see {@link #exact()}.
   *
   * @return a codec that writes the same bytes
   */
  public CborCodec<T> strict() {
    return with(new Reading(reading.and(CborMissingFields::strict), reading.isExact(), false));
  }

  /**
   * The same codec, except that it reads a value as it was written or refuses it, also after a
   * class has changed. The codecs for Java, Scala and Kotlin always do this. {@link #of} and {@link
   * #evolving(Class)} also refuse to read 19.99 into a {@code long}, but convert a value that keeps
   * its text, such as 5 into "5", and read a missing primitive as 0 or false.
   *
   * <ul>
   *   <li>A number can become any type of number that holds it without a loss, and a text can
   *       become any type that keeps all of it. No number becomes a text, a boolean, an enum or a
   *       time, and no text becomes a number, unless the class itself writes the field so.
   *   <li>A list with equal elements does not become a set, and null does not become a primitive.
   *   <li>A missing primitive that a setter or a field would leave at 0 or false is refused.
   *   <li>Queries and their answers are checked, as commands and rows are.
   * </ul>
   *
   * <p>A replica cannot refuse an entry that is committed. So without recording, it converts a
   * command, and whatever {@code apply} reads, and logs one warning.
   *
   * @return a codec that writes the same bytes
   */
  public CborCodec<T> exact() {
    return with(new Reading(reading.options(), true, reading.isDefault()));
  }

  /**
   * The same codec, except that it skips fields which the class does not know. Use it for results,
   * so that a node with older code can read the answer of a leader with newer code. It refuses a
   * value that also lacks a constructor parameter other than an {@code Optional}, because that
   * field may have been renamed.
   *
   * <p>Never use it for commands, rows or snapshots. Older code would apply only a part of a
   * command, and would erase the unknown fields of a row when it writes that row again.
   *
   * @return a codec that writes the same bytes
   */
  public CborCodec<T> ignoringUnknownFields() {
    UnaryOperator<ObjectReader> options =
        reading.and(it -> it.without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES));
    return with(new Reading(options, reading.isExact(), reading.isDefault()));
  }

  /** Returns the class or interface that this codec was made for. */
  Class<T> type() {
    return type;
  }

  /** {@return the reader, which also knows the values that need no check} */
  @InternalApi
  public CborExactReader exactReader() {
    return exactReader;
  }

  @Override
  public byte[] encode(T value) {
    return encodeWithin(value, Integer.MAX_VALUE, CborDepth.MOST);
  }

  /**
   * Encodes, but stops as soon as the value exceeds a limit.
   *
   * @param value the value to encode
   * @param maxBytes the most bytes, without those of the version
   * @param maxDepth the most levels of nested objects and collections
   * @return fresh bytes
   */
  @InternalApi
  public byte[] encodeWithin(T value, int maxBytes, int maxDepth) {
    if (value == null) {
      throw new IllegalArgumentException("null is no " + type.getName());
    }
    byte[] bytes = write(value, maxBytes, maxDepth);
    if (language != null) {
      LargeStack.FOR_NEW_VALUES.run(CborDepth.isDeep(bytes), () -> checkReadBack(value, bytes));
    }
    return bytes;
  }

  private void checkReadBack(T value, byte[] bytes) {
    T read;
    try {
      read = decode(bytes, 0, bytes.length);
    } catch (IllegalArgumentException e) {
      String remedy =
          e.getCause() instanceof InvalidTypeIdException
              ? "list each class in @JsonSubTypes, because "
              : "";
      throw new IllegalArgumentException(
          cannotWrite(value) + remedy + "it could not be read again: " + e.getMessage(), e);
    }
    // Two copies of the same bytes differ where equals() says nothing, as with arrays.
    if (!value.equals(read) && read.equals(decode(bytes, 0, bytes.length))) {
      throw new CodecException(
          cannotWrite(value)
              + "it would be read as another value. Everything that equals() compares must be"
              + " written, and an option or a Scala collection must not be null");
    }
  }

  private static String cannotWrite(Object value) {
    return "cannot write " + value.getClass().getName() + " as CBOR: ";
  }

  private byte[] write(T value, int maxBytes, int maxDepth) {
    byte[] bytes = BoundedCbor.write(writer, value, maxBytes, maxDepth, e -> unwritable(value, e));
    return migration == null ? bytes : CborVersion.mark(bytes, migration.currentVersion());
  }

  private CodecException unwritable(T value, JsonProcessingException e) {
    return new CodecException(
        cannotWrite(value) + CborRemedies.advice(e, language),
        cannotWrite(value) + CborRemedies.of(e, language).orElseGet(e::getOriginalMessage),
        e);
  }

  @Override
  public T decode(byte[] bytes, int offset, int length) {
    boolean isLong = type == Long.class && migration == null;
    Long number = isLong ? CborHeads.readLong(bytes, offset, length) : null;
    if (number != null) {
      return type.cast(number);
    }
    return LargeStack.FOR_STORED_VALUES.call(
        CborDepth.isDeep(bytes, offset, length), () -> decodeOnThisStack(bytes, offset, length));
  }

  private T decodeOnThisStack(byte[] bytes, int offset, int length) {
    if (TextMark.lengthIn(bytes, offset, length) > 0) {
      throw new CodecException(
          "cannot read "
              + type.getName()
              + ": the stored value is a String. Read it with String.class, and convert it");
    }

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
      String remedy = CborRemedies.of(e, language).map(text -> text + ". ").orElse("");
      throw new CodecException(
          "cannot read " + type.getName() + ": " + CborRemedies.advice(e, language),
          length + " bytes are not CBOR of " + type.getName() + ": " + remedy + e.getMessage(),
          e);
    }
  }

  private @Nullable T read(byte[] bytes, int offset, int length, int version) throws IOException {
    JacksonMigration known = migration;
    int current = known == null ? CborVersion.FIRST : known.currentVersion();
    if (version == current) {
      return read(chosen -> chosen.readValue(bytes, offset, length));
    }
    int newest = known == null ? current : Math.max(current, known.supportedForwardVersion());
    if (known == null || version > newest) {
      throw new IllegalArgumentException(
          "%s was written in version %d, this release reads up to %d: upgrade it first"
              .formatted(type.getName(), version, newest));
    }
    JsonNode tree = known.transform(version, reader.readTree(bytes, offset, length));
    try {
      return read(inputOf(tree));
    } catch (CodecException refusal) {
      Object converted = exactReader.readConverting(inputOf(tree));
      if (converted == null) {
        throw refusal;
      }
      JsonNode stored = reader.readTree(bytes, offset, length);
      JsonNode own = reader.readTree(writer.writeValueAsBytes(converted));
      // This only looks for other refusals. Its value may be mixed up if a collection sorts itself.
      var unused = read(inputOf(CborMigratedItems.inOwnForm(tree, stored, own)));
      @SuppressWarnings("unchecked") // The reader was made for this type.
      T value = (T) converted;
      return value;
    }
  }

  private static CborExactReader.Input inputOf(JsonNode tree) {
    // Kotlin's module reads a value class as if it were the whole input.
    return chosen -> chosen.without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).readValue(tree);
  }

  @SuppressWarnings("unchecked") // Each reader was made for this type.
  private @Nullable T read(CborExactReader.Input input) throws IOException {
    return (T) exactReader.read(input, reader);
  }
}

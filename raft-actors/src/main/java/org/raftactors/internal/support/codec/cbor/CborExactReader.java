package org.raftactors.internal.support.codec.cbor;

import static com.fasterxml.jackson.databind.SerializationFeature.WRITE_DATES_AS_TIMESTAMPS;

import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.codec.CodecException;
import org.raftactors.internal.support.codec.bounded.KeyedCodec;
import org.raftactors.internal.support.codec.bounded.Replaying;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a value as it was written, or refuses it. A stored item may become its declared type in two
 * cases: {@link CborItems} lists it, or the present class writes that same item for the value that
 * was read, as a {@code long} with {@code @JsonFormat(shape = STRING)} does. Only values of the
 * second kind are encoded again to find that out.
 *
 * <p>A codec that is not exact also accepts a conversion that keeps an item's text, a missing
 * primitive, and both forms of times, because such data may have no other reader.
 *
 * <p>While {@link Replaying}, a value that would be refused is read as Jackson does it, with one
 * warning. A codec that is not exact reads a snapshot in the same way.
 */
public final class CborExactReader {

  private static final Logger LOG = LoggerFactory.getLogger(CborCodec.class);

  /** An attribute of each reader that notes doubts. It is false if the codec is not exact. */
  static final String IS_EXACT = "raft-actors-is-exact";

  /** An attribute of the reader that tries whether a class has written a value. */
  static final String IS_TRIAL = "raft-actors-is-trial";

  /** Reads the same input with any reader, as often as it is asked. */
  @FunctionalInterface
  public interface Input {
    @Nullable Object readWith(ObjectReader reader) throws IOException;
  }

  private final Class<?> type;
  private final CBORMapper mapper;
  private final UnaryOperator<ObjectReader> options;
  private final ObjectWriter writer;
  private final boolean isExact;

  /** Kotlin's usual sets have an order, which only the lenient reader loses. */
  private final boolean ordersSets;

  private final CborReadOnly readOnly = new CborReadOnly();
  private final ObjectReader exact;

  /** The classes whose values all come back. Searching them is faster than hashing a class. */
  private final Class<?>[] plain;

  /** True for each of them that has passed one check. A thread that misses this checks again. */
  private final boolean[] confirmed;

  /** The other classes of which a value has passed its check. */
  private final Set<Class<?>> passed = ConcurrentHashMap.newKeySet();

  /** For each plain or copyable class that has passed, whether all its parts can come back. */
  private final Map<Class<?>, Boolean> handled = new ConcurrentHashMap<>();

  /** Is null until it is needed, which it is only for a codec of results. */
  private volatile @Nullable Set<Class<?>> copyable;

  /** The texts name only classes and fields, so the program's size bounds their number. */
  private final Set<String> warned = ConcurrentHashMap.newKeySet();

  /** Made when a {@code READ_ONLY} field turns out to have a type that Jackson cannot read. */
  private volatile @Nullable ObjectReader skippingReadOnly;

  /**
   * For one codec.
   *
   * @param mapper writes the values, and is left as it is
   * @param options gives a reader the options of the codec
   * @param isDefault false unless the codec has the format of {@link Codec#of}, and reads nulls
   */
  public CborExactReader(
      Class<?> type,
      CBORMapper mapper,
      UnaryOperator<ObjectReader> options,
      boolean isExact,
      boolean isDefault,
      @Nullable CborLanguage language) {
    this.isExact = isExact;
    this.ordersSets = language == CborLanguage.KOTLIN;
    this.type = type;
    this.mapper = mapper;
    this.options = options;
    this.writer = mapper.writerFor(type);
    this.exact = guarded(readOnly);
    this.plain =
        isDefault ? CborTypeCheck.plainClassesOf(type).toArray(Class<?>[]::new) : new Class<?>[0];
    this.confirmed = new boolean[plain.length];
    this.copyable = isDefault ? null : Set.of();
  }

  /** Returns null for a codec that is no {@link CborCodec}. */
  public static @Nullable CborExactReader of(Codec<?> codec) {
    return KeyedCodec.withoutKeys(codec) instanceof CborCodec<?> cbor ? cbor.exactReader() : null;
  }

  public boolean isExact() {
    return isExact;
  }

  static boolean converts(DeserializationContext context) {
    return Boolean.FALSE.equals(context.getAttribute(IS_EXACT));
  }

  /** Tells whether the class of a value proves that it comes back. */
  public boolean needsNoCheck(Object value) {
    int index = indexOf(value.getClass());
    return index >= 0 && confirmed[index];
  }

  /** Notes that a value has come back, which shows that this Jackson can read its class at all. */
  public void cameBack(Object value) {
    int index = indexOf(value.getClass());
    if (index >= 0) {
      confirmed[index] = handlesAllParts(value.getClass());
    } else if (!passed.contains(value.getClass())) {
      passed.add(value.getClass());
    }
  }

  /** Tells whether a value that needs a check has a copyable class, which Jackson can read. */
  boolean isCopyable(Object value) {
    Set<Class<?>> known = copyable;
    if (known == null) {
      known = CborTypeCheck.copyableClassesOf(type);
      copyable = known;
    }
    Class<?> own = value.getClass();
    return known.contains(own) && passed.contains(own) && handlesAllParts(own);
  }

  /** The value that has passed may have lacked some parts, as with an empty list. */
  private boolean handlesAllParts(Class<?> ofValue) {
    return handled.computeIfAbsent(ofValue, it -> CborTypes.hasOnlyOrdinaryRecords(mapper, it));
  }

  private int indexOf(Class<?> ofValue) {
    int index = plain.length - 1;
    while (index >= 0 && plain[index] != ofValue) {
      index--;
    }
    return index;
  }

  private ObjectReader guarded(@Nullable CborReadOnly annotations) {
    CBORMapper copy = mapper.copy();
    SimpleModule guards = new SimpleModule(CborConversions.class.getName());
    if (ordersSets) {
      guards.addAbstractTypeMapping(Set.class, LinkedHashSet.class);
      Replaying.noteOtherValues();
    }
    copy.registerModule(guards.setDeserializerModifier(new CborConversions(mapper)));
    if (annotations != null) {
      copy.setConfig(
          copy.getDeserializationConfig().withInsertedAnnotationIntrospector(annotations));
    }
    return options.apply(CborMappers.readerFor(copy, type)).withAttribute(IS_EXACT, isExact);
  }

  /**
   * Reads a value.
   *
   * @param lenient reads as release 0.6.0 did
   * @throws CodecException if the value would be converted
   */
  public @Nullable Object read(Input input, ObjectReader lenient) throws IOException {
    Object value;
    try {
      value = readWithAllFields(input);
    } catch (IOException | RuntimeException e) {
      if (!Replaying.isUnderWay() && (isExact || !Replaying.isRestoring())) {
        throw e;
      }
      value = input.readWith(lenient);
      warn(
          "A committed entry or a snapshot cannot be refused, so a value is converted. Otherwise,"
              + " the error would be: "
              + CodecException.adviceIn(e).orElse("cannot read " + type.getName()));
      return value;
    }
    Class<?> owner = readOnly.owner();
    if ((owner == null && !ordersSets) || !Replaying.isUnderWay()) {
      return value;
    } else if (owner != null) {
      warn(
          "A committed entry is applied without the READ_ONLY fields of %s. Remove that access, or use StateStore.recording"
              .formatted(owner.getName()));
    }
    return input.readWith(lenient);
  }

  /** Returns the value if this codec's class reads all of it exactly, and skips nothing. */
  Optional<Object> tryToRead(TokenBuffer stored, JavaType bound) {
    try {
      ObjectReader trial = exact.forType(bound).withAttribute(IS_TRIAL, true);
      return Optional.ofNullable(readExactly(it -> it.readValue(stored.asParser(mapper)), trial));
    } catch (IOException | CodecException ofAnotherClass) {
      return Optional.empty();
    }
  }

  /** Reads a value with all its fields, but lets Jackson convert its items. */
  public @Nullable Object readConverting(Input input) throws IOException {
    return readWithAllFields(
        reader -> {
          Object value = input.readWith(reader);
          CborDoubts.exchange(null);
          return value;
        });
  }

  private void warn(String text) {
    if (warned.add(text)) {
      LOG.warn("{}", text);
    }
  }

  /** The check of values refuses a new value in which such a field is lost. */
  private @Nullable Object readWithAllFields(Input input) throws IOException {
    try {
      return readExactly(input, exact);
    } catch (JsonMappingException e) {
      if (readOnly.owner() == null || !CborRemedies.isAboutTheType(e)) {
        throw e;
      }
      ObjectReader skipping = skippingReadOnly;
      if (skipping == null) {
        skipping = guarded(null);
        skippingReadOnly = skipping;
      }
      return readExactly(input, skipping);
    }
  }

  private @Nullable Object readExactly(Input input, ObjectReader reader) throws IOException {
    CborDoubts ofCaller = CborDoubts.exchange(null); // One codec may call another.
    try {
      Object value = input.readWith(reader);
      CborDoubts doubts = CborDoubts.exchange(null);
      if (doubts != null) {
        String advice = doubts.firstNotIn(doubtsOfOwnForm(value, writer, reader));
        if (advice != null && !isExact) {
          ObjectWriter other =
              writer.isEnabled(WRITE_DATES_AS_TIMESTAMPS)
                  ? writer.without(WRITE_DATES_AS_TIMESTAMPS)
                  : writer.with(WRITE_DATES_AS_TIMESTAMPS);
          advice = doubts.firstNotIn(doubtsOfOwnForm(value, other, reader));
        }
        if (advice != null) {
          throw new CodecException("cannot read " + type.getName() + ": " + advice);
        }
      }
      return value;
    } finally {
      CborDoubts.exchange(ofCaller);
    }
  }

  /** Returns the doubts about the bytes that the present classes write for a value. */
  private static @Nullable CborDoubts doubtsOfOwnForm(
      @Nullable Object value, ObjectWriter form, ObjectReader reader) {
    try {
      var unused = reader.readValue(form.writeValueAsBytes(value));
    } catch (IOException | CodecException e) {
      CborDoubts.exchange(null);
      return null; // So the first doubt stands, and is reported.
    }
    return CborDoubts.exchange(null);
  }
}

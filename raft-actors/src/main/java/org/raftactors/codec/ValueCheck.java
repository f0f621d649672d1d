package org.raftactors.codec;

import com.typesafe.config.Config;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.ReadBack;
import org.raftactors.codec.bounded.CborDepth;
import org.raftactors.codec.bounded.CodecCalls;
import org.raftactors.codec.bounded.LargeStack;
import org.raftactors.codec.bounded.ValueTooLargeException;
import org.raftactors.codec.cbor.CborComparison;
import org.raftactors.codec.cbor.CborComparison.Rigor;
import org.raftactors.codec.cbor.CborExactReader;
import org.raftactors.codec.cbor.CborRemedies;
import org.raftactors.internal.support.settings.SettingsReader;
import org.raftactors.monitoring.LogText;
import org.raftactors.monitoring.ThrottledLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks new values and keys by the settings in {@code raft-actors.codecs}. A command, row, message
 * or result must come back from a {@link CborCodec} as it was written. Bytes that cannot be read
 * are refused with any settings. Other codecs pass, because they may be lossy or write-only on
 * purpose.
 *
 * <p>Only clients and recording leaders use it, before a commit. So processes may have different
 * settings, and what is committed stays readable with any settings.
 */
@InternalApi
public final class ValueCheck {

  /** Leaves room for the library's own commands. */
  private static final int LEAST_DEPTH = 10;

  /** Refuses changed values, and has the default limits. */
  public static final ValueCheck REFUSE =
      new ValueCheck(true, CborDepth.MOST, PayloadLimit.MAX_BYTES);

  /** Warns of changed values, and has the default limits. */
  public static final ValueCheck WARN = REFUSE.withRefusals(false);

  private static final Logger LOG = LoggerFactory.getLogger(ReadBack.class);
  private static final ThrottledLog REPEATED = new ThrottledLog(LOG);

  /** The texts name only classes and fields, so the program's size bounds their number. */
  private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

  private final boolean refusesChanges;
  private final int maxDepth;
  private final int maxKeyBytes;

  private ValueCheck(boolean refusesChanges, int maxDepth, int maxKeyBytes) {
    this.refusesChanges = refusesChanges;
    this.maxDepth = maxDepth;
    this.maxKeyBytes = maxKeyBytes;
  }

  /** Reads the settings, or throws an exception that names a wrong one. */
  public static ValueCheck of(ActorSystem<?> system) {
    return of(system.settings().config());
  }

  public static ValueCheck of(Config root) {
    SettingsReader in = SettingsReader.ofExtension(root, "raft-actors.codecs");
    String mode = in.text("changed-values", List.of("refuse", "warn")::contains, "refuse or warn");
    return new ValueCheck(
        mode.equals("refuse"),
        in.number("max-depth", LEAST_DEPTH, CborDepth.MOST),
        in.size("max-key-bytes", 1, PayloadLimit.MAX_BYTES));
  }

  /** Returns a check with the same limits, which refuses changed values or only warns of them. */
  public ValueCheck withRefusals(boolean refuses) {
    return new ValueCheck(refuses, maxDepth, maxKeyBytes);
  }

  /** Returns the check for requests that pass on what was accepted earlier. */
  public ValueCheck withDefaultLimits() {
    return refusesChanges ? REFUSE : WARN;
  }

  /** Returns null for a key within the limit, or else a text that begins with "has". */
  public @Nullable String excessOfKey(String key) {
    // No char takes more than three bytes.
    long bytes = key.length() <= maxKeyBytes / 3 ? 0 : CodecCalls.utf8Length(key, 3);
    return bytes <= maxKeyBytes
        ? null
        : "has " + bytes + " bytes, but raft-actors.codecs.max-key-bytes allows " + maxKeyBytes;
  }

  /**
   * Encodes a new value within the limit of depth.
   *
   * @throws ValueTooLargeException if it has more than {@code maxBytes}
   */
  public <T> byte[] encode(Codec<T> codec, T value, int maxBytes) {
    return CodecCalls.encode(codec, value, maxBytes, maxDepth);
  }

  /** Encodes a client's command, which must be readable whatever its codec is. */
  public <C> byte[] encodeCommand(Codec<C> codec, C command) {
    return encodeCommand(codec, command, CodecCalls.MAX_LOCAL_BYTES);
  }

  /** The same, but throws a {@link ValueTooLargeException} beyond the given size. */
  public <C> byte[] encodeCommand(Codec<C> codec, C command, int maxBytes) {
    if (command == null) {
      throw new IllegalArgumentException("null is no command");
    }
    byte[] bytes = encode(codec, command, maxBytes);
    if (refusesChanges && covers(codec)) {
      verify(codec, command, bytes);
    } else {
      ReadBack.check(codec, command, bytes);
    }
    return bytes;
  }

  /** Tells whether {@link #verify} checks the values of a codec. */
  public static boolean covers(Codec<?> codec) {
    return KeyedCodec.withoutKeys(codec) instanceof CborCodec;
  }

  /** Throws a {@link CodecException} if the bytes of a value must not be stored. */
  public <T> void verify(Codec<T> codec, T value, byte[] bytes) {
    if (covers(codec)) {
      verify(codec, value, bytes, CborExactReader.of(codec), Rigor.ofStored(codec));
    }
  }

  /** Throws a {@link CodecException} if the bytes of a query or an answer must not be sent. */
  public <T> void verifyPassing(Codec<T> codec, T value, byte[] bytes) {
    CborExactReader exact = CborExactReader.of(codec);
    if (exact != null) {
      verify(codec, value, bytes, exact, Rigor.PASSING);
    }
  }

  private <T> void verify(
      Codec<T> codec, T value, byte[] bytes, @Nullable CborExactReader exact, Rigor rigor) {
    if (exact == null || !exact.needsNoCheck(value)) {
      LargeStack.FOR_NEW_VALUES.run(
          CborDepth.isDeep(bytes),
          () -> {
            if (compare(value, decode(codec, value, bytes), rigor) && exact != null) {
              exact.cameBack(value);
            }
          });
    }
  }

  private static <T> T decode(Codec<T> codec, T value, byte[] bytes) {
    try {
      return codec.decode(bytes, 0, bytes.length);
    } catch (IllegalArgumentException e) {
      String text =
          value.getClass().getName()
              + " is refused, because its codec cannot read back what it wrote"
              + CborRemedies.placesOfKey(value.getClass(), e.getCause());
      String advice = e instanceof CodecException known ? text + ": " + known.advice() : text;
      throw new CodecException(advice, advice, e);
    }
  }

  /** Returns true if the value has come back unchanged. */
  private boolean compare(Object value, Object read, Rigor rigor) {
    String type = value.getClass().getName();
    String change;
    try {
      change = CborComparison.findChange(value, read, rigor, doubt -> warn(type, doubt));
    } catch (RuntimeException e) {
      REPEATED
          .about(type)
          .warn("A {} is stored unchecked, because comparing it failed", type, LogText.redact(e));
      return false;
    }
    if (change != null && refusesChanges) {
      throw new CodecException(
          "%s is refused, because %s. To store it anyway, set raft-actors.codecs.changed-values = warn"
              .formatted(type, change));
    } else if (change != null) {
      warn(type, change);
    }
    return change == null;
  }

  private static void warn(String type, String change) {
    if (WARNED.add(type + change)) {
      LOG.warn("A {} is accepted, although {}", type, change);
    }
  }
}

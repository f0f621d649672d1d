package org.raftactors.codec;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.ReadBack;
import org.raftactors.codec.cbor.CborComparison;
import org.raftactors.codec.cbor.CborRemedies;
import org.raftactors.monitoring.LogText;
import org.raftactors.monitoring.ThrottledLog;
import org.raftactors.settings.SettingsReader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that a command, row, message or result comes back from a {@link CborCodec} as it was
 * written. The constants are the values of {@code raft-actors.codecs.changed-values}. Both refuse
 * bytes that cannot be read. Other codecs pass, because they may be lossy or write-only on purpose.
 */
@InternalApi
public enum ValueCheck {
  REFUSE,
  WARN;

  private static final Logger LOG = LoggerFactory.getLogger(ReadBack.class);
  private static final ThrottledLog REPEATED = new ThrottledLog(LOG);

  /** The texts name only classes and fields, so the program's size bounds their number. */
  private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

  /** Reads the setting, or throws an exception that names it. */
  public static ValueCheck of(ActorSystem<?> system) {
    String mode =
        SettingsReader.ofExtension(system.settings().config(), "raft-actors.codecs")
            .text("changed-values", List.of("refuse", "warn")::contains, "refuse or warn");
    return valueOf(mode.toUpperCase(Locale.ROOT));
  }

  /** Encodes a client's command, which must be readable whatever its codec is. */
  public <C> byte[] encodeCommand(Codec<C> codec, C command) {
    if (this == WARN || !(KeyedCodec.withoutKeys(codec) instanceof CborCodec)) {
      return ReadBack.encode(codec, command);
    }
    byte[] bytes = codec.encode(command);
    verify(codec, command, bytes);
    return bytes;
  }

  /**
   * Throws a {@link CodecException} if the bytes of a value must not be stored.
   *
   * @param bytes null if the caller has none, so that they are encoded here
   */
  public <T> void verify(Codec<T> codec, T value, byte @Nullable [] bytes) {
    if (KeyedCodec.withoutKeys(codec) instanceof CborCodec) {
      compare(value, decode(codec, value, bytes == null ? codec.encode(value) : bytes));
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

  private void compare(Object value, Object read) {
    String type = value.getClass().getName();
    String change;
    try {
      change = CborComparison.findChange(value, read, doubt -> warn(type, doubt));
    } catch (RuntimeException e) {
      REPEATED
          .about(type)
          .warn("A {} is stored unchecked, because comparing it failed", type, LogText.redact(e));
      return;
    }
    if (change != null && this == REFUSE) {
      throw new CodecException(
          "%s is refused, because %s. To store it anyway, set raft-actors.codecs.changed-values = warn"
              .formatted(type, change));
    } else if (change != null) {
      warn(type, change);
    }
  }

  private static void warn(String type, String change) {
    if (WARNED.add(type + change)) {
      LOG.warn("A {} is accepted, although {}", type, change);
    }
  }
}

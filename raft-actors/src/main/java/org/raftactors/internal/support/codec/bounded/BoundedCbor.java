package org.raftactors.internal.support.codec.bounded;

import com.fasterxml.jackson.core.ErrorReportConfiguration;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.io.ContentReference;
import com.fasterxml.jackson.core.io.IOContext;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.std.StdKeySerializers;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.raftactors.codec.CodecException;

/**
 * Writes the same bytes as {@link ObjectWriter#writeValueAsBytes}, but stops as soon as the value
 * is too large or too deep. So a refusal takes little heap and time, whatever the value holds.
 */
public final class BoundedCbor {

  private BoundedCbor() {}

  /**
   * Encodes a value.
   *
   * @param maxDepth the most levels of nested maps and arrays
   * @param refusal describes any other failure of Jackson
   * @throws ValueTooLargeException if the value has more than {@code maxBytes}
   * @throws CodecException if it has more than {@code maxDepth} levels
   */
  public static byte[] write(
      ObjectWriter writer,
      Object value,
      int maxBytes,
      int maxDepth,
      Function<JsonProcessingException, RuntimeException> refusal) {
    int shallow = Math.min(maxDepth, CborDepth.SHALLOW);
    byte[] bytes =
        LargeStack.FOR_NEW_VALUES.<byte @Nullable []>call(
            false, () -> attempt(writer, value, maxBytes, shallow, refusal));
    if (bytes == null && maxDepth > shallow) {
      bytes =
          LargeStack.FOR_NEW_VALUES.<byte @Nullable []>call(
              true, () -> attempt(writer, value, maxBytes, maxDepth, refusal));
    }
    if (bytes == null) {
      throw tooDeep(value, maxDepth);
    }
    return bytes;
  }

  private static CodecException tooDeep(Object value, int maxDepth) {
    String rule =
        maxDepth < CborDepth.MOST
            ? "but raft-actors.codecs.max-depth = " + maxDepth
            : "which is the most that raft-actors.codecs.max-depth can allow";
    return new CodecException(
        value.getClass().getName()
            + " is refused, because it has more than "
            + maxDepth
            + " levels of nested objects and collections, "
            + rule
            + ". Store its parts in a flat list or in several rows, and avoid cycles");
  }

  /** Returns null if the value is too deep. */
  private static byte @Nullable [] attempt(
      ObjectWriter writer,
      Object value,
      int maxBytes,
      int maxDepth,
      Function<JsonProcessingException, RuntimeException> refusal) {
    Output out = new Output(maxBytes);
    Nesting nesting = new Nesting(maxDepth);
    IOException failure = null;
    try {
      // After a failure it stays open, because closing would go on writing.
      JsonGenerator generator = new Generator(writer.getFactory(), nesting, out);
      writer.writeValue(generator, value);
      generator.close();
    } catch (IOException e) {
      failure = e;
    }
    // The application's serializers may have wrapped or swallowed the exception of a limit.
    if (out.size > maxBytes) {
      throw new ValueTooLargeException(value, out.size, false, maxBytes);
    } else if (nesting.isExceeded) {
      return null;
    } else if (failure != null) {
      throw refusal.apply(
          failure instanceof JsonProcessingException known
              ? known
              : JsonMappingException.fromUnexpectedIOE(failure));
    }
    return out.toBytes();
  }

  /** Keeps the pieces that the generator hands over. Most values are one piece. */
  private static final class Output extends OutputStream {
    private final List<byte[]> pieces = new ArrayList<>(1);
    private final int maxBytes;

    /** Exceeds the limit once something has not fitted. */
    private long size;

    Output(int maxBytes) {
      this.maxBytes = maxBytes;
    }

    void requireRoom(long bytes) throws IOException {
      if (size + bytes > maxBytes) {
        size += bytes;
        throw new IOException("the value is too large");
      }
    }

    @Override
    public void write(int oneByte) throws IOException {
      write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      requireRoom(length);
      size += length;
      pieces.add(Arrays.copyOfRange(bytes, offset, offset + length));
    }

    byte[] toBytes() {
      if (pieces.size() == 1) {
        return pieces.get(0);
      }
      ByteBuffer all = ByteBuffer.allocate((int) size);
      pieces.forEach(all::put);
      return all.array();
    }
  }

  private static final class Nesting extends StreamWriteConstraints {
    private static final long serialVersionUID = 1L;

    private boolean isExceeded;

    Nesting(int maxDepth) {
      super(maxDepth);
    }

    @Override
    public void validateNestingDepth(int depth) throws StreamConstraintsException {
      if (depth > getMaxNestingDepth()) {
        isExceeded = true;
        throw new StreamConstraintsException("the value is too deep");
      }
    }
  }

  /**
   * Checks the length of a text first, because Jackson copies a whole text into an array of chars.
   * It is a subclass instead of a wrapper, since an application's serializer may cast it.
   */
  private static final class Generator extends CBORGenerator {
    private final Output out;

    Generator(JsonFactory factory, Nesting nesting, Output out) {
      super(
          new IOContext(
              factory.streamReadConstraints(),
              nesting,
              ErrorReportConfiguration.defaults(),
              factory._getBufferRecycler(),
              ContentReference.unknown(),
              false),
          factory.getGeneratorFeatures(),
          factory.getFormatGeneratorFeatures(),
          factory.getCodec(),
          out);
      this.out = out;
    }

    @Override
    public void writeString(@Nullable String text) throws IOException {
      out.requireRoom(text == null ? 0 : text.length());
      super.writeString(text);
    }
  }

  /** Checks the texts that are keys of maps, for which the generator's method is final. */
  public static final class KeysOfMaps extends BeanSerializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public JsonSerializer<?> modifyKeySerializer(
        SerializationConfig config, JavaType type, BeanDescription bean, JsonSerializer<?> found) {
      return found.getClass() == StdKeySerializers.StringKeySerializer.class
          ? new TextKey()
          : found;
    }
  }

  private static final class TextKey extends StdKeySerializers.StringKeySerializer {
    private static final long serialVersionUID = 1L;

    @Override
    public void serialize(Object key, JsonGenerator generator, SerializerProvider provider)
        throws IOException {
      if (generator instanceof Generator bounded) {
        bounded.out.requireRoom(((String) key).length());
      }
      super.serialize(key, generator, provider);
    }
  }
}

package org.raftactors.cluster.internal.runtime.explain;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.raftactors.internal.core.step.StepBound;

/**
 * Facts as compressed CBOR, in parts that fit any frame of remoting. Unknown fields are ignored.
 */
public final class FactsFormat {

  /** Pekko allows no frames below 32 KiB. */
  static final StepBound PART_BYTES = new StepBound("bytes in a part of the facts", 24 << 10, 1024);

  /** Most parts that a reader fetches: enough for far more replicas than a node can hold. */
  public static final int MOST_PARTS = 256;

  private static final int MOST_BYTES = 64 << 20;

  private static final CBORMapper MAPPER =
      CBORMapper.builder()
          .addModule(new Jdk8Module())
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .build();

  private FactsFormat() {}

  /** Writes one part or more. */
  public static List<byte[]> write(NodeFacts facts) {
    ByteArrayOutputStream buffer = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(buffer)) {
      MAPPER.writeValue(out, facts);
    } catch (IOException e) {
      throw new UncheckedIOException("the facts of node " + facts.node() + " cannot be written", e);
    }
    byte[] bytes = buffer.toByteArray();
    List<byte[]> parts = new ArrayList<>();
    for (int from = 0; from < bytes.length; from += PART_BYTES.get()) {
      parts.add(Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + PART_BYTES.get())));
    }
    return parts;
  }

  /** Reads all parts, in order; throws {@link UncheckedIOException} if they are not whole. */
  public static NodeFacts read(List<byte[]> parts) {
    ByteArrayOutputStream buffer = new ByteArrayOutputStream();
    parts.forEach(buffer::writeBytes);
    try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(buffer.toByteArray()))) {
      return MAPPER.readValue(in.readNBytes(MOST_BYTES), NodeFacts.class);
    } catch (IOException e) {
      throw new UncheckedIOException(buffer.size() + " bytes are not the facts of a node", e);
    }
  }
}

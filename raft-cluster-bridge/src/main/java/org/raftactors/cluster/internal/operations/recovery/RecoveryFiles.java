package org.raftactors.cluster.internal.operations.recovery;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.SystemMachine;
import org.raftactors.internal.support.util.Hashes;

/**
 * Reports and plans as JSON, which operators carry from one machine to another.
 *
 * <p>A file is one object with the fields {@code kind}, {@code version} and {@code checksum},
 * followed by the fields of its record. The checksum is the first half of the SHA-256 hash of the
 * record's JSON, in hexadecimal digits.
 */
final class RecoveryFiles {

  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
          .build();

  private static final int VERSION = 1;
  private static final int DIGEST_BYTES = 16;

  private RecoveryFiles() {}

  /** Writes a record, behind its kind, the version of the format and a checksum. */
  static String text(String kind, Object content) {
    ObjectNode fields = JSON.valueToTree(content);
    ObjectNode file =
        JSON.createObjectNode()
            .put("kind", kind)
            .put("version", VERSION)
            .put("checksum", digest(fields));
    return file.setAll(fields).toPrettyString();
  }

  static <T> T read(Path file, String kind, Class<T> type) throws IOException {
    if (Files.notExists(file)) {
      throw new RecoveryRefusedException(file + " is no " + kind + ": there is no such file");
    } else if (Files.isDirectory(file)) {
      throw new RecoveryRefusedException(file + " is no " + kind + ": it is a directory");
    }
    try (InputStream in = Files.newInputStream(file)) {
      if (!(JSON.readTree(in) instanceof ObjectNode fields)
          || !fields.path("kind").asText().equals(kind)) {
        throw new RecoveryRefusedException(file + " is no " + kind);
      } else if (fields.path("version").asInt() != VERSION) {
        throw new RecoveryRefusedException(
            "%s has format version %s, but this program reads version %d: use the same release for all steps"
                .formatted(file, fields.path("version"), VERSION));
      }
      String checksum = fields.path("checksum").asText();
      fields.remove(List.of("kind", "version", "checksum"));
      if (!checksum.equals(digest(fields))) {
        throw new RecoveryRefusedException(
            file
                + " does not fit its checksum: it was edited or damaged. Copy it again, or make a"
                + " new one");
      }
      return JSON.treeToValue(fields, type);
    } catch (JsonProcessingException e) {
      throw new RecoveryRefusedException(file + " is no " + kind + ": " + e.getOriginalMessage());
    }
  }

  /** Hashes a value's JSON, whatever its white space was. */
  static String digest(Object value) {
    try {
      byte[] hash = Hashes.sha256().digest(JSON.writeValueAsBytes(value));
      return HexFormat.of().formatHex(hash, 0, DIGEST_BYTES);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(e);
    }
  }

  static String encode(ClusterMap map) {
    return Base64.getEncoder().encodeToString(SystemMachine.STATE.encode(map));
  }

  static ClusterMap decode(String map) {
    byte[] bytes = Base64.getDecoder().decode(map);
    return SystemMachine.STATE.decode(bytes, 0, bytes.length);
  }
}

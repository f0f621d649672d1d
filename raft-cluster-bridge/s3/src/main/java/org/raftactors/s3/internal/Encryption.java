package org.raftactors.s3.internal;

import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.ServerSideEncryptionConfiguration;

/**
 * The encryption at the server that one upload asks for.
 *
 * @param algorithm the value of the request's header, or null to leave the choice to the bucket
 * @param required whether the server has to confirm that the object is encrypted
 */
record Encryption(@Nullable String algorithm, @Nullable String kmsKey, boolean required) {

  private static final String SSE_S3 = "AES256";
  private static final String SSE_KMS = "aws:kms";

  static Encryption choose(Bucket bucket, String key) throws IOException {
    Optional<String> kmsKey = bucket.location().option("kms-key");
    if (kmsKey.isPresent()) {
      return new Encryption(SSE_KMS, kmsKey.get(), true);
    }
    return switch (bucket.location().option("encryption").orElse("auto")) {
      case "off" -> new Encryption(null, null, false);
      case "bucket" -> new Encryption(null, null, true);
      case "sse-s3" -> new Encryption(SSE_S3, null, true);
      default -> new Encryption(hasStricterDefault(bucket, key) ? null : SSE_S3, null, true);
    };
  }

  /**
   * A request's header overrides the bucket's default, so asking for SSE-S3 would bypass the
   * bucket's KMS key. Each upload asks anew, because the default can change at any time.
   */
  private static boolean hasStricterDefault(Bucket bucket, String key) throws IOException {
    String name = bucket.location().bucket();
    try {
      ServerSideEncryptionConfiguration found =
          bucket
              .call(Action.READ_DEFAULT, key, s3 -> s3.getBucketEncryption(it -> it.bucket(name)))
              .serverSideEncryptionConfiguration();
      return found != null
          && found.rules().stream()
              .map(rule -> rule.applyServerSideEncryptionByDefault())
              .anyMatch(rule -> rule != null && !SSE_S3.equals(rule.sseAlgorithmAsString()));
    } catch (IOException e) {
      if (Failures.code(e.getCause()).equals("ServerSideEncryptionConfigurationNotFoundError")
          || Failures.status(e.getCause()) == 501) {
        return false; // The bucket has no default, or the server knows no defaults.
      }
      throw e;
    }
  }

  /**
   * Notices a server that has ignored the request's header. Some servers name the algorithm only
   * when the object is read.
   *
   * @param answered the algorithm in the answer to the upload
   */
  boolean isConfirmed(Bucket bucket, String key, @Nullable String answered) throws IOException {
    String name = bucket.location().bucket();
    if (!required || suffices(answered)) {
      return true;
    }
    var head = bucket.call(Action.GET, key, s3 -> s3.headObject(it -> it.bucket(name).key(key)));
    return suffices(head.serverSideEncryptionAsString());
  }

  private boolean suffices(@Nullable String used) {
    return used != null && !used.isEmpty() && (kmsKey == null || used.startsWith(SSE_KMS));
  }
}

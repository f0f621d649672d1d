package org.raftactors.s3.internal;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.AbortMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * The upload of one object. It holds one part in memory, so that a request can be retried although
 * the content can be read only once. The object appears whole or not at all. A crash leaves
 * invisible parts, which only a life-cycle rule of the bucket removes.
 *
 * <p>A part has 8 MiB for an object of up to 78 GiB, and grows to 64 MiB for an object of 625 GiB,
 * which is the limit. A part of 8 MiB must be sent within four times the option {@code timeout}.
 */
final class Upload {

  /** S3 demands at least 5 MiB of every part but the last. */
  static final int SMALLEST_PART = 8 << 20;

  private static final int LARGEST_PART = 64 << 20;
  private static final long MOST_PARTS = 10_000;
  private static final int BYTES_PER_TIMEOUT = 4 << 20;
  private static final String TYPE = "application/octet-stream";

  private final Bucket bucket;
  private final String name;
  private final String key;
  private final InputStream content;
  private final long size;
  private final byte[] part;
  private int length;
  private long consumed;

  Upload(Bucket bucket, String key, InputStream content, long size) throws IOException {
    this.bucket = bucket;
    this.name = bucket.location().bucket();
    this.key = key;
    this.content = content;
    this.size = size;
    if (size < 0 || size > LARGEST_PART * MOST_PARTS) {
      throw failure("it has " + size + " bytes", "An object can have from 0 bytes to 625 GiB");
    }
    part = new byte[partBytes(size)];
  }

  static int partBytes(long size) {
    return (int) Math.min(size, Math.max(SMALLEST_PART, (size + MOST_PARTS - 1) / MOST_PARTS));
  }

  /** Stores the object, and returns the algorithm of encryption that the server has named. */
  @Nullable String send(Encryption encryption) throws IOException {
    if (size > part.length) {
      return sendInParts(encryption);
    }
    var request = PutObjectRequest.builder().bucket(name).key(key).contentMD5(readPart());
    request.serverSideEncryption(encryption.algorithm()).ssekmsKeyId(encryption.kmsKey());
    request.overrideConfiguration(this::limitTime);
    return put(s3 -> s3.putObject(request.build(), body())).serverSideEncryptionAsString();
  }

  private @Nullable String sendInParts(Encryption encryption) throws IOException {
    var begin = CreateMultipartUploadRequest.builder().bucket(name).key(key).contentType(TYPE);
    begin.serverSideEncryption(encryption.algorithm()).ssekmsKeyId(encryption.kmsKey());
    String id = put(s3 -> s3.createMultipartUpload(begin.build())).uploadId();
    try {
      List<CompletedPart> parts = new ArrayList<>();
      while (consumed < size) {
        parts.add(sendPart(id, parts.size() + 1));
      }
      var end = CompleteMultipartUploadRequest.builder().bucket(name).key(key).uploadId(id);
      end.multipartUpload(all -> all.parts(parts));
      return put(s3 -> s3.completeMultipartUpload(end.build())).serverSideEncryptionAsString();
    } catch (IOException | RuntimeException e) {
      abort(id, e);
      throw e;
    }
  }

  private CompletedPart sendPart(String id, int number) throws IOException {
    var request = UploadPartRequest.builder().bucket(name).key(key).uploadId(id).partNumber(number);
    request.contentMD5(readPart()).overrideConfiguration(this::limitTime);
    String tag = put(s3 -> s3.uploadPart(request.build(), body())).eTag();
    return CompletedPart.builder().partNumber(number).eTag(tag).build();
  }

  private <T> T put(Function<S3Client, T> request) throws IOException {
    return bucket.call(Action.PUT, key, request);
  }

  /** Also works in an interrupted thread, because that is how a service ends its backups. */
  private void abort(String id, Exception reason) {
    var request = AbortMultipartUploadRequest.builder().bucket(name).key(key).uploadId(id);
    request.overrideConfiguration(it -> it.apiCallTimeout(bucket.location().timeout()));
    boolean interrupted = Thread.interrupted();
    try {
      bucket.call(Action.ABORT, key, s3 -> s3.abortMultipartUpload(request.build()));
    } catch (IOException e) {
      reason.addSuppressed(e);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Reads the next part into memory, and returns its hash. */
  private String readPart() throws IOException {
    length = (int) Math.min(part.length, size - consumed);
    consumed += length;
    if (content.readNBytes(part, 0, length) < length || (consumed == size && content.read() >= 0)) {
      throw failure("its content does not have " + size + " bytes", "Pass the exact size");
    }
    return Md5Utils.md5AsBase64(partStream());
  }

  private InputStream partStream() {
    return new ByteArrayInputStream(part, 0, length);
  }

  private RequestBody body() {
    return RequestBody.fromContentProvider(this::partStream, length, TYPE);
  }

  /** A socket's timeout covers only reads, so it misses a server that has stopped reading. */
  private void limitTime(AwsRequestOverrideConfiguration.Builder request) {
    Duration limit = bucket.location().timeout().multipliedBy(2 + length / BYTES_PER_TIMEOUT);
    request.apiCallAttemptTimeout(limit);
  }

  private IOException failure(String problem, String advice) {
    return Failures.of(bucket.location(), Action.PUT, key, problem, advice);
  }
}

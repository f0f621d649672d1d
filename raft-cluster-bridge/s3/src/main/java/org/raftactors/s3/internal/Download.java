package org.raftactors.s3.internal;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Objects;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.ResponseTransformer;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/**
 * The bytes of one object, for one reader. If the connection breaks or falls silent, a new request
 * continues at the same byte of the same version. The stream never ends before the object does.
 */
final class Download extends InputStream {

  private final Bucket bucket;
  private final String key;
  private final GetObjectResponse first;
  private ResponseInputStream<GetObjectResponse> body;
  private long position;
  private boolean connected = true;
  private boolean ended;
  private boolean closed;

  Download(Bucket bucket, String key) throws IOException {
    this.bucket = bucket;
    this.key = key;
    body = open(GetObjectRequest.builder());
    first = body.response();
    ended = Long.valueOf(0).equals(first.contentLength());
  }

  private ResponseInputStream<GetObjectResponse> open(GetObjectRequest.Builder builder)
      throws IOException {
    GetObjectRequest request = builder.bucket(bucket.location().bucket()).key(key).build();
    // Without the zero, the SDK starts a thread that waits for the first read.
    return bucket.call(
        Action.GET,
        key,
        s3 -> s3.getObject(request, ResponseTransformer.toInputStream(Duration.ZERO)));
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    if (closed) {
      throw new IOException("the download of " + bucket.location().url(key) + " is closed");
    }
    for (int attempt = 1; length > 0 && !ended; attempt++) {
      if (!connected) {
        resume();
      }
      try {
        return readOnce(bytes, offset, length);
      } catch (IOException | SdkException e) {
        disconnect();
        if (attempt == bucket.location().attempts() || Thread.currentThread().isInterrupted()) {
          throw Failures.of(bucket.location(), Action.GET, key, e);
        }
      }
    }
    return length == 0 ? 0 : -1;
  }

  private int readOnce(byte[] bytes, int offset, int length) throws IOException {
    int read = body.read(bytes, offset, length);
    Long size = first.contentLength();
    if (read < 0 && size != null) {
      throw new EOFException("the answer has ended after " + position + " of " + size + " bytes");
    }
    position += Math.max(read, 0);
    ended = read < 0 || (size != null && position == size);
    return read;
  }

  private void resume() throws IOException {
    body = open(GetObjectRequest.builder().range("bytes=" + position + "-").ifMatch(first.eTag()));
    String range = Objects.toString(body.response().contentRange(), "bytes 0-");
    if (!range.startsWith("bytes " + position + "-")
        || !Objects.equals(body.response().eTag(), first.eTag())) {
      disconnect();
      String problem = "the server does not continue the same object at byte " + position;
      throw Failures.of(bucket.location(), Action.GET, key, problem, "Read the object again");
    }
    connected = true;
  }

  private void disconnect() {
    connected = false;
    body.abort();
  }

  /** Drops the connection of an unfinished download, because closing it would read all the rest. */
  @Override
  public void close() throws IOException {
    closed = true;
    if (ended) {
      body.close();
    } else {
      disconnect();
    }
  }
}

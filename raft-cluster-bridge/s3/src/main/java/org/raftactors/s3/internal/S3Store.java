package org.raftactors.s3.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import org.raftactors.internal.commands.backup.SizedListing;
import org.raftactors.internal.commands.backup.VersionedStore;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * The objects directly below a prefix of a bucket. Objects below a longer prefix belong to another
 * store, like the files of a subdirectory.
 */
final class S3Store implements VersionedStore, SizedListing {

  private final Bucket bucket;
  private final Location location;
  private final Consumer<String> warnings;
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  S3Store(Bucket bucket, Consumer<String> warnings) {
    this.warnings = warnings;
    this.bucket = bucket;
    this.location = bucket.location();
  }

  @Override
  public void put(String name, InputStream content, long size) throws IOException {
    String key = location.key(name);
    Upload upload = new Upload(bucket, key, content, size);
    Encryption encryption = Encryption.choose(bucket, key);
    if (!encryption.isConfirmed(bucket, key, upload.send(encryption))) {
      String problem = "the server does not confirm that it has encrypted the object as required";
      IOException failure = Failures.of(location, Action.PUT, key, problem, Failures.NO_ENCRYPTION);
      try {
        delete(name);
      } catch (IOException e) {
        failure.addSuppressed(e);
      }
      throw failure;
    }
  }

  @Override
  public InputStream get(String name) throws IOException {
    return new Download(bucket, location.key(name));
  }

  @Override
  public List<String> list() throws IOException {
    List<String> names = new ArrayList<>();
    forEachName(names::add);
    return names;
  }

  @Override
  public void forEachName(Consumer<String> action) throws IOException {
    forEachSize("", "", (name, size, millis) -> action.accept(name));
  }

  /**
   * The SDK's paginator would take a truncated page without a token for the last page. SeaweedFS
   * calls a page with delete markers the last one, so the listing asks again after the highest key.
   */
  @Override
  public void forEachSize(String beginning, String before, Visitor action) throws IOException {
    String prefix = location.prefix();
    ListObjectsV2Request.Builder next =
        ListObjectsV2Request.builder().bucket(location.bucket()).prefix(prefix).delimiter("/");
    String highest = before.isEmpty() ? "" : prefix + before;
    // The directory buckets of Amazon have no order, and refuse requests for a range.
    boolean isOrdered = !location.bucket().endsWith("--x-s3");
    if (isOrdered) {
      next.prefix(prefix + beginning).startAfter(highest.isEmpty() ? null : highest);
    }
    while (true) {
      ListObjectsV2Request request = next.build();
      ListObjectsV2Response page =
          bucket.call(Action.LIST, prefix, s3 -> s3.listObjectsV2(request));
      String after = Objects.toString(request.startAfter(), "");
      highest =
          page.contents().stream()
              .map(S3Object::key)
              .reduce(highest, BinaryOperator.maxBy(String::compareTo));
      for (S3Object object : page.contents()) {
        // This also leaves out the empty name, which a web console makes for a folder.
        String name = object.key().substring(prefix.length());
        if (object.key().compareTo(after) > 0
            && name.compareTo(before) > 0
            && name.startsWith(beginning)) {
          long millis = object.lastModified() == null ? 0 : object.lastModified().toEpochMilli();
          action.accept(name, Objects.requireNonNullElse(object.size(), Long.MAX_VALUE), millis);
        }
      }
      if (Boolean.FALSE.equals(page.isTruncated())) {
        if (highest.equals(after) || !isOrdered) {
          return;
        }
        next.continuationToken(null).startAfter(highest);
        continue;
      }
      String token = page.nextContinuationToken();
      if (token == null || token.equals(request.continuationToken())) {
        String problem = "the answer is not the last page, but names no further page";
        throw Failures.of(location, Action.LIST, prefix, problem, Failures.NOT_S3);
      }
      next.continuationToken(token);
    }
  }

  @Override
  public void delete(String name) throws IOException {
    String key = location.key(name);
    try {
      var answer =
          bucket.call(
              Action.DELETE,
              key,
              s3 -> s3.deleteObject(it -> it.bucket(location.bucket()).key(key)));
      // Old versions protect against a thief of these credentials, so only the bucket removes them.
      if (Boolean.TRUE.equals(answer.deleteMarker()) && !hasWarned.getAndSet(true)) {
        warnings.accept(
            this
                + " has versioning, so deleted objects stay there, with any data that you have"
                + " erased. Check that a life-cycle rule with NoncurrentVersionExpiration removes"
                + " them");
      }
    } catch (NoSuchFileException e) {
      // Amazon reports success for a missing object, but some other servers do not.
    }
  }

  @Override
  public String toString() {
    return location.url(location.prefix());
  }
}

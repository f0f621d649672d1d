package org.raftactors.s3.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.s3.testing.SeaweedFs.BUCKET;

import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.backup.BackupStore;
import org.raftactors.internal.commands.backup.SizedListing;
import org.raftactors.s3.testing.SdkProperties;
import org.raftactors.s3.testing.SeaweedFs;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;

/**
 * The store with a real server. With {@code -Ds3.mebibytes=5200 -Dtest.jvm.options=-Xmx256m}, it
 * also uploads an object of more than 5 GiB in that heap, and reads it back. The directory for
 * temporary files needs that much room.
 */
@Tag("release")
@Tag("nodes")
class SeaweedStoreTest {

  private static final int PART = Upload.SMALLEST_PART;
  private static @Nullable SeaweedFs shared;

  private SeaweedFs server;
  private String location;
  private BackupStore store;

  /** A start before all tests would skip them without showing the reason. */
  @BeforeEach
  void start() throws IOException {
    if (shared == null) {
      shared = SeaweedFs.start();
    }
    server = shared;
    location = server.newLocation();
    store = BackupStore.at(location);
  }

  @AfterAll
  static void stop() {
    if (shared != null) {
      shared.close();
    }
  }

  private String key(String name) {
    return Location.parse(location).key(name);
  }

  private HeadObjectResponse head(String name) {
    return server.client().headObject(it -> it.bucket(BUCKET).key(key(name)));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, PART, PART + 1, 2 * PART})
  void object_isStoredEncryptedAndDeleted(int size) throws IOException {
    store.put("a", new Generated(size), size);

    Generated.assertEqual(store.get("a"), size);
    assertThat(head("a").serverSideEncryptionAsString()).isEqualTo("AES256");
    assertThat(head("a").eTag().endsWith("-2\"")).as("has two parts").isEqualTo(size > PART);
    assertThat(store.list()).containsExactly("a");
    store.delete("a");
    store.delete("a");
    assertThat(store.list()).isEmpty();
    assertThatThrownBy(() -> store.get("a"))
        .isInstanceOf(NoSuchFileException.class)
        .hasMessage(location + "/a: there is no such object");
  }

  @Test
  @EnabledIfSystemProperty(named = "s3.mebibytes", matches = "[0-9]+")
  void hugeObject_passesThroughASmallHeap() throws IOException {
    long size = Long.getLong("s3.mebibytes") << 20;
    assertThat(Runtime.getRuntime().maxMemory()).isLessThanOrEqualTo(256 << 20);

    store.put("huge", new Generated(size), size);

    assertThat(head("huge").contentLength()).isEqualTo(size);
    Generated.assertEqual(store.get("huge"), size);
  }

  @Test
  void encryption_canBeSwitchedOff() throws IOException {
    BackupStore.at(location + "?encryption=off").put("a", new Generated(9), 9);

    assertThat(head("a").serverSideEncryptionAsString()).isNull();
  }

  @ParameterizedTest
  @ValueSource(ints = {9, PART + 1})
  void unencryptedObject_isDeleted_whenTheBucketShouldHaveEncryptedIt(int size) throws IOException {
    BackupStore trusting = BackupStore.at(location + "?encryption=bucket");

    assertThatThrownBy(() -> trusting.put("a", new Generated(size), size))
        .hasMessageContainingAll(location + "/a", "does not confirm", "encryption=off");
    assertThat(store.list()).isEmpty();
  }

  @Test
  void list_followsPagesAndStaysBelowItsPrefix() throws IOException {
    List<String> names = IntStream.range(0, 1003).mapToObj(i -> "n" + i).toList();
    for (String name : names) {
      server.client().putObject(it -> it.bucket(BUCKET).key(key(name)), RequestBody.empty());
    }
    BackupStore inner = BackupStore.at(location + "/in ner+ü/");
    inner.put("a", new Generated(1), 1);
    BackupStore.at(location + "-other").put("b", new Generated(1), 1);

    assertThat(store.list()).containsExactlyInAnyOrderElementsOf(names);
    assertThat(inner.list()).containsExactly("a");
    Map<String, Long> sizes = new TreeMap<>();
    ((SizedListing) store).forEachSize("n", "n0", (name, size, millis) -> sizes.put(name, size));
    assertThat(sizes).containsOnlyKeys(names.subList(1, names.size()));
    sizes.clear();
    ((SizedListing) store)
        .forEachSize("n10", "n108.", (name, size, millis) -> sizes.put(name, size));
    ((SizedListing) inner).forEachSize("a", "", (name, size, millis) -> sizes.put(name, size));
    assertThat(sizes).isEqualTo(Map.of("n109", 0L, "a", 1L));
    assertThat(BackupStore.at("s3://" + BUCKET).list()).containsExactly("ready");
  }

  @ParameterizedTest
  @ValueSource(ints = {9, 11, PART + 9, 2 * PART + 1})
  void upload_leavesNothing_whenTheContentHasAnotherSize(int actual) throws IOException {
    long size = actual < PART ? 10 : 2 * PART;

    assertThatThrownBy(() -> store.put("a", new Generated(actual), size))
        .hasMessageContaining("does not have " + size + " bytes");
    assertThat(store.list()).isEmpty();
    assertThat(server.client().listMultipartUploads(it -> it.bucket(BUCKET)).uploads()).isEmpty();
  }

  @Test
  void upload_isAborted_whenItsThreadIsInterrupted() throws IOException {
    InputStream interrupting =
        new SequenceInputStream(new Generated(PART + 1), new Generated(PART)) {
          private long count;

          @Override
          public int read(byte[] bytes, int offset, int length) throws IOException {
            int read = super.read(bytes, offset, length);
            count += read;
            if (count > PART) {
              Thread.currentThread().interrupt();
            }
            return read;
          }
        };

    assertThatThrownBy(() -> store.put("a", interrupting, 2 * PART + 1))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("interrupted");
    assertThat(Thread.interrupted()).isTrue();
    assertThat(server.client().listMultipartUploads(it -> it.bucket(BUCKET)).uploads()).isEmpty();
    assertThat(store.list()).isEmpty();
  }

  @Test
  void deletion_warnsOnce_whenTheBucketKeepsOldVersions() throws IOException {
    String name = "versioned";
    server.client().createBucket(it -> it.bucket(name));
    server
        .client()
        .putBucketVersioning(
            it -> it.bucket(name).versioningConfiguration(to -> to.status("Enabled")));
    List<String> warnings = new ArrayList<>();

    for (String url : List.of(location, "s3://" + name)) {
      BackupStore each = new S3Store(new Bucket(Location.parse(url)), warnings::add);
      for (String object : List.of("a", "b")) {
        each.put(object, new Generated(9), 9);
        each.delete(object);
        assertThatThrownBy(() -> each.get(object)).isInstanceOf(NoSuchFileException.class);
      }
      assertThat(each.list()).isEmpty();
    }

    assertThat(server.client().listObjectVersions(it -> it.bucket(name)).versions()).hasSize(2);
    assertThat(warnings).singleElement().asString().startsWith("s3://versioned has versioning");
  }

  @Test
  void missingBucket_isNeitherEmptyNorAMissingObject() {
    BackupStore missing = BackupStore.at("s3://missing/kv");

    assertThatThrownBy(missing::list)
        .hasMessageContainingAll("s3://missing/kv: the listing", "Create the bucket missing");
    assertThatThrownBy(() -> missing.get("a")).isExactlyInstanceOf(FileSystemException.class);
  }

  @Test
  void wrongSecret_isNamedAsTheCause() {
    try (SdkProperties properties = new SdkProperties()) {
      properties.set("aws.secretAccessKey", "mistyped");

      assertThatThrownBy(store::list)
          .hasMessageContainingAll(location, "SignatureDoesNotMatch", "Check the credentials")
          .hasMessageNotContaining("mistyped");
    }
  }
}

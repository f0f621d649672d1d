package org.raftactors.s3.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InputStream;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.backup.BackupStore;
import software.amazon.awssdk.endpoints.Endpoint;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.endpoints.S3EndpointProvider;

/** What is accepted and refused before any request is sent. */
class LocationTest extends WithScriptedServer {

  @ParameterizedTest
  @CsvSource({
    "s3://bucket, s3://bucket, x",
    "s3://bucket/?timeout=5s, s3://bucket, x",
    "S3://my.bucket/a/b//, s3://my.bucket/a/b, a/b/x",
    "s3://bucket/a%20b?endpoint=https://[::1]:9000&path-style=off, s3://bucket/a%20b, a%20b/x"
  })
  void location_namesItsBucketAndPrefix(String url, String shown, String key) {
    assertThat(BackupStore.at(url)).hasToString(shown);
    assertThat(Location.parse(url).key("x")).isEqualTo(key);
    assertThat(server.requests).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "s3://, must be s3://bucket/prefix",
    "s3://localhost:9000/bucket, named separately",
    "s3://bucket//a, no part that is empty",
    "s3://bucket/a/.., no part that is empty",
    "s3://bucket?encrypt=off, none of the options",
    "s3://bucket?encryption=no, its option encryption must be auto",
    "s3://bucket?timeout, its option timeout must be",
    "s3://bucket?endpoint=localhost, its option endpoint must be",
    "s3://bucket?attempts=1&attempts=2, only once",
    "s3://bucket?encryption=off&kms-key=k, only one of the options"
  })
  void badLocation_isRefusedWithItsRule(String url, String rule) {
    assertThatThrownBy(() -> BackupStore.at(url))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("The location is '" + url + "', but", rule);
  }

  @ParameterizedTest
  @CsvSource({
    "s3://id:hunter/2@bucket/kv, s3://***@bucket/kv",
    "s3://bucket?endpoint=https://id:hunter2@store.test,"
        + " s3://bucket?endpoint=https://***@store.test",
    "s3://bucket?secret-access-key=hunter2&region=a, s3://bucket?secret-access-key=***&region=a",
    "s3://bucket?region=a&SessionToken=hunter2, s3://bucket?region=a&SessionToken=***"
  })
  void credentials_areRefusedAndNotShown(String url, String shown) {
    assertThatThrownBy(() -> BackupStore.at(url))
        .hasMessageContaining("The location is '" + shown + "', but")
        .satisfies(refusal -> assertThat(refusal.getCause()).hasMessageNotContaining("hunter"));
  }

  @ParameterizedTest
  @CsvSource({
    "'', , https://bucket.s3.eu-west-1.amazonaws.com",
    "?path-style=on, , https://s3.eu-west-1.amazonaws.com/bucket",
    "'', https://store.test, https://store.test/bucket",
    "?path-style=off, https://store.test, https://bucket.store.test"
  })
  void pathStyle_dependsOnTheEndpoint(String options, @Nullable String endpoint, String url) {
    S3EndpointProvider rules = new Bucket(Location.parse("s3://bucket" + options)).endpoints();

    Endpoint resolved =
        rules
            .resolveEndpoint(it -> it.bucket("bucket").region(Region.EU_WEST_1).endpoint(endpoint))
            .join();

    assertThat(resolved.endpointUrl().toUri()).hasToString(url);
  }

  @Test
  void badEndpointVariable_isNamed() {
    properties.set("aws.endpointUrlS3", server.endpoint() + " x");

    assertThatThrownBy(store("")::list).hasMessageContaining("check AWS_ENDPOINT_URL_S3");
  }

  @Test
  void name_cannotLeaveThePrefix() {
    assertThatThrownBy(() -> store("").delete("../other/a"))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void parts_growSoThatTenThousandSuffice() {
    assertThat(Upload.partBytes(6L << 30)).isEqualTo(8 << 20);
    assertThat(Upload.partBytes(10_000L * (8 << 20) + 1)).isEqualTo((8 << 20) + 1);
    assertThat(Upload.partBytes(625L << 30)).isEqualTo(64 << 20);
    assertThatThrownBy(() -> store("").put("a", InputStream.nullInputStream(), (625L << 30) + 1))
        .hasMessageContaining("625 GiB");
  }

  @Test
  void secretInThePrefix_isNotInTheUrlOfMessages() {
    Location location = Location.parse("s3://bucket/kv&secret=hunter2");

    assertThat(location.url(location.prefix())).isEqualTo("s3://bucket/kv&secret=***");
  }

  @Test
  void tokenInPlaceOfItsFile_isNotInTheFailure() {
    var cause = new IllegalStateException("NoSuchFileException: hunter2");

    assertThat(Failures.noCredentials(cause, Map.of("AWS_WEB_IDENTITY_TOKEN_FILE", "hunter2")))
        .rootCause()
        .hasMessage("NoSuchFileException: $AWS_WEB_IDENTITY_TOKEN_FILE");
  }
}

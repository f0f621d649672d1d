package org.raftactors.s3.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.s3.internal.ScriptedServer.error;
import static org.raftactors.s3.internal.ScriptedServer.hangUp;
import static org.raftactors.s3.internal.ScriptedServer.ok;
import static org.raftactors.s3.internal.ScriptedServer.portion;
import static org.raftactors.s3.internal.ScriptedServer.reply;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Throttling, broken connections, silence and wrong answers. */
@Tag("release")
@Tag("nodes")
class FailingServerTest extends WithScriptedServer {

  private static final int PART = Upload.SMALLEST_PART;
  private static final String COMPLETED =
      "<CompleteMultipartUploadResult><ETag>e</ETag></CompleteMultipartUploadResult>";

  @Test
  void part_isSentAgain_afterThrottlingAndABrokenConnection() throws Exception {
    server.answer(BEGUN, error(503, "SlowDown"), hangUp(), ok("", "ETag", "one"));
    server.answer(error(429, "TooManyRequests"), ok("", "ETag", "two"));
    server.answer(error(200, "InternalError"), ok(COMPLETED));

    store("encryption=off").put("a", new Generated(PART + 5), PART + 5);

    byte[] first = Generated.bytes(PART);
    String hash =
        Base64.getEncoder().encodeToString(MessageDigest.getInstance("MD5").digest(first));
    assertThat(server.requests).hasSize(8);
    for (ScriptedServer.Request each : server.requests.subList(1, 4)) {
      assertThat(each.line).isEqualTo("PUT /bucket/kv/a?partNumber=1&uploadId=u");
      assertThat(Arrays.mismatch(each.body, first)).isEqualTo(-1);
      assertThat(each.header("Content-MD5")).isEqualTo(hash);
    }
    assertThat(server.requests.get(5).body).hasSize(5).isEqualTo(server.requests.get(4).body);
    assertThat(server.requests.get(7).body).asString().containsSubsequence("one", "two");
  }

  @Test
  void upload_isAborted_whenThrottlingLasts() {
    server.answer(BEGUN, error(503, "SlowDown"), error(503, "SlowDown"), reply(204, new byte[0]));

    assertThatThrownBy(
            () -> store("encryption=off&attempts=2").put("a", new Generated(PART + 1), PART + 1))
        .hasMessageContainingAll("s3://bucket/kv/a: the upload has failed: SlowDown", "overloaded");
    assertThat(server.lines()).hasSize(4).endsWith("DELETE /bucket/kv/a?uploadId=u");
  }

  @Test
  void upload_fails_whenItsCompletionHasAnErrorInsideASuccess() {
    server.answer(BEGUN, ok("", "ETag", "1"), ok("", "ETag", "2"), error(200, "InternalError"));

    assertThatThrownBy(
            () -> store("encryption=off&attempts=1").put("a", new Generated(PART + 1), PART + 1))
        .hasMessageContainingAll("InternalError", "overloaded or failing");
    assertThat(server.lines()).endsWith("DELETE /bucket/kv/a?uploadId=u");
  }

  @Test
  void download_continues_afterEachBreak() throws IOException {
    byte[] object = Generated.bytes(300_000);
    server.answer(portion(object, 0, 100_000, hangUp()), error(503, "SlowDown"));
    server.answer(portion(object, 100_000, 200_000, hangUp()));
    server.answer(portion(object, 200_000, 250_000, hangUp()));
    server.answer(portion(object, 250_000, 300_000, exchange -> {}));

    Generated.assertEqual(store("attempts=2").get("a"), object.length);

    assertThat(server.headers("Range")).endsWith("bytes=100000-", "bytes=200000-", "bytes=250000-");
    assertThat(server.headers("If-Match").subList(1, 5)).containsOnly("\"v1\"");
  }

  @Test
  void download_continues_afterSilence() throws IOException {
    byte[] object = Generated.bytes(1000);
    server.answer(portion(object, 0, 10, server.silence()));
    for (int i = 0; i < 30; i++) { // On a busy machine, a good answer can be too late as well.
      server.answer(portion(object, 10, 1000, exchange -> {}));
    }

    Generated.assertEqual(store("timeout=1s&attempts=30").get("a"), object.length);
  }

  @Test
  void download_fails_whenItMakesNoProgress() throws IOException {
    byte[] object = Generated.bytes(1000);
    server.answer(portion(object, 0, 10, hangUp()), portion(object, 10, 10, hangUp()));

    try (InputStream stream = store("attempts=2").get("a")) {
      assertThatThrownBy(stream::readAllBytes)
          .hasMessageContainingAll("s3://bucket/kv/a: the download has failed", "network");
    }
    assertThat(server.requests).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({"bytes 0-999/1000, \"v1\"", "bytes 10-999/1000, \"v2\""})
  void download_fails_whenTheServerContinuesWithOtherBytes(String range, String tag)
      throws IOException {
    byte[] object = Generated.bytes(1000);
    server.answer(portion(object, 0, 10, hangUp()));
    server.answer(reply(206, new byte[990], "Content-Range", range, "ETag", tag));

    try (InputStream stream = store("").get("a")) {
      assertThatThrownBy(stream::readAllBytes).hasMessageContaining("same object at byte 10");
    }
  }

  @Test
  void close_doesNotWaitForTheRestOfADownload() throws IOException {
    server.answer(portion(Generated.bytes(1000), 0, 10, server.silence()));
    InputStream stream = store("timeout=9999s").get("a");

    assertThat(stream.readNBytes(10)).isEqualTo(Generated.bytes(10));
    stream.close();

    assertThatThrownBy(stream::read).hasMessageContaining("is closed");
  }

  @Test
  void request_fails_whenTheServerStaysSilent() {
    server.answer(server.silence());

    assertThatThrownBy(store("timeout=1s&attempts=1")::list)
        .hasMessageContainingAll("s3://bucket/kv: the listing", "timed out", "option timeout");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>",
        "<R><IsTruncated>true</IsTruncated><NextContinuationToken>t</NextContinuationToken></R>",
        "<html><body>Please log in</body></html>",
        ""
      })
  void list_fails_whenItMayBeIncomplete(String page) {
    server.answer(ok(page), ok(page));

    assertThatThrownBy(store("")::list).hasMessageContaining("names no further page");
  }

  @Test
  void list_followsItsPages_whenOneIsEmptyAndOneBreaks() throws IOException {
    String page = "<ListBucketResult><IsTruncated>%s</IsTruncated>%s</ListBucketResult>";
    String token = "<NextContinuationToken>%s</NextContinuationToken>";
    String key = "<Contents><Key>kv/%s</Key></Contents>";
    String last = page.formatted(false, key.formatted("b"));
    server.answer(
        ok(page.formatted(true, token.formatted(1) + key.formatted("") + key.formatted("a"))));
    server.answer(ok(page.formatted(true, token.formatted(2))));
    server.answer(portion(last.getBytes(StandardCharsets.UTF_8), 0, 60, hangUp()), ok(last));
    // The last page was not the last, and the server then ignores start-after.
    server.answer(ok(page.formatted(false, key.formatted("c"))), ok(last));

    assertThat(store("").list()).containsExactly("a", "b", "c");
    assertThat(server.lines().get(4)).contains("start-after=kv").doesNotContain("-token");
    assertThat(server.lines().subList(2, 4)).allMatch(line -> line.contains("-token=2"));
  }

  @Test
  void delete_succeeds_whenTheServerReportsAMissingObject() throws IOException {
    server.answer(error(404, "NoSuchKey"));

    store("").delete("a");

    assertThat(server.lines()).containsExactly("DELETE /bucket/kv/a");
  }

  @ParameterizedTest
  @CsvSource({
    "403, AccessDenied, Allow s3:GetObject",
    "301, PermanentRedirect, region of the bucket",
    "404, NotFound, S3 interface"
  })
  void refusal_namesTheObjectAndTheRemedy(int status, String code, String advice) {
    server.answer(error(status, code));

    assertThatThrownBy(() -> store("").get("a"))
        .isExactlyInstanceOf(FileSystemException.class)
        .hasMessageContainingAll("s3://bucket/kv/a: the download has failed: " + code, advice);
    assertThat(server.requests).hasSize(1);
  }

  @Test
  void expiredToken_namesTheRemedy_whenTheLastAttemptIsRefused() {
    server.answer(error(400, "ExpiredToken"), error(400, "ExpiredToken"));

    assertThatThrownBy(() -> store("attempts=2").get("a"))
        .isExactlyInstanceOf(FileSystemException.class)
        .hasMessageContainingAll(
            "s3://bucket/kv/a: the download has failed: ExpiredToken", "Renew the credentials");
    assertThat(server.requests).hasSize(2);
  }

  @Test
  void bucket_isInThePath_whenTheEndpointHasAHostName() throws IOException {
    String host = "localhost:" + server.port();
    server.answer(EMPTY_LIST, EMPTY_LIST);

    store("region=garage&endpoint=http://" + host).list();
    properties.set("aws.endpointUrlS3", "http://" + host);
    store("").list();

    assertThat(server.headers("Host")).containsExactly(host, host);
    assertThat(server.lines()).allMatch(line -> line.startsWith("GET /bucket?"));
    assertThat(server.headers("Authorization").get(0)).contains("/garage/s3/");
  }
}

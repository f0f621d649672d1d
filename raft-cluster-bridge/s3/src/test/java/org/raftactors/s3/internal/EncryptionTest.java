package org.raftactors.s3.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.s3.internal.ScriptedServer.error;
import static org.raftactors.s3.internal.ScriptedServer.ok;

import com.sun.net.httpserver.HttpHandler;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.backup.BackupStore;

/** What an upload asks for, and what it accepts as the server's confirmation. */
class EncryptionTest extends WithScriptedServer {

  private static final String KEY = "arn:aws:kms:us-east-1:111122223333:key/1234abcd";

  private static HttpHandler bucketDefault(String algorithm) {
    return ok(
        """
        <ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>
        <SSEAlgorithm>%s</SSEAlgorithm>
        </ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>
        """
            .formatted(algorithm));
  }

  private static void put(BackupStore store) throws IOException {
    store.put("a", new Generated(9), 9);
  }

  @Test
  void upload_neverOverridesAStricterDefault() throws IOException {
    BackupStore store = store("");
    for (String algorithm : new String[] {"AES256", "aws:kms", "aws:kms:dsse"}) {
      server.answer(bucketDefault(algorithm), ok("", ENCRYPTION, algorithm));
      put(store);
    }

    assertThat(server.requests)
        .filteredOn(request -> request.line.startsWith("PUT"))
        .extracting(request -> request.header(ENCRYPTION))
        .containsExactly("AES256", null, null);
  }

  @ParameterizedTest
  @CsvSource({"404, ServerSideEncryptionConfigurationNotFoundError", "501, NotImplemented"})
  void upload_asksForSseS3_whenThereIsNoDefault(int status, String code) throws IOException {
    server.answer(error(status, code), ok("", ENCRYPTION, "AES256"));

    put(store(""));

    assertThat(server.headers(ENCRYPTION)).containsExactly("null", "AES256");
  }

  @Test
  void upload_doesNotGuess_whenItMayNotReadTheDefault() {
    server.answer(error(403, "AccessDenied"));

    assertThatThrownBy(() -> put(store("")))
        .hasMessageContainingAll("s3:GetEncryptionConfiguration", "encryption=bucket");
    assertThat(server.lines()).containsExactly("GET /bucket?encryption");
  }

  @ParameterizedTest
  @CsvSource({"sse-s3, AES256", "bucket, null", "off, null"})
  void explicitChoice_needsNoRightToReadTheDefault(String choice, String header)
      throws IOException {
    server.answer(ok("", ENCRYPTION, "AES256"));

    put(store("encryption=" + choice));

    assertThat(server.headers(ENCRYPTION)).containsExactly(header);
  }

  @Test
  void kmsKey_isNamedInBothKindsOfUpload() throws IOException {
    BackupStore store = store("kms-key=" + KEY);
    server.answer(ok("", ENCRYPTION, "aws:kms"), BEGUN, ok("", "ETag", "1"), ok("", "ETag", "2"));
    server.answer(ok("<CompleteMultipartUploadResult/>"), ok("", ENCRYPTION, "aws:kms"));

    put(store);
    store.put("b", new Generated(Upload.SMALLEST_PART + 1), Upload.SMALLEST_PART + 1);

    assertThat(server.headers(ENCRYPTION)).startsWith("aws:kms", "aws:kms", "null");
    assertThat(server.headers(ENCRYPTION + "-aws-kms-key-id")).startsWith(KEY, KEY, "null");
    assertThat(server.lines()).endsWith("HEAD /bucket/kv/b");
  }

  @Test
  void object_isDeleted_whenTheServerHasIgnoredTheKmsKey() {
    server.answer(ok("", ENCRYPTION, "AES256"), ok("", ENCRYPTION, "AES256"), ok(""));

    assertThatThrownBy(() -> put(store("kms-key=" + KEY))).hasMessageContaining("does not confirm");
    assertThat(server.lines()).endsWith("DELETE /bucket/kv/a");
  }

  @Test
  void upload_doesNotFallBack_whenTheServerCannotEncrypt() {
    server.answer(error(501, "NotImplemented"), error(501, "NotImplemented"));

    assertThatThrownBy(() -> put(store(""))).hasMessageContaining("encryption=off");
    assertThat(server.requests).hasSize(2);
  }
}

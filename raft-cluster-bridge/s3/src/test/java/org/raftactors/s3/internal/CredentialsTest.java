package org.raftactors.s3.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.raftactors.s3.internal.ScriptedServer.error;
import static org.raftactors.s3.internal.ScriptedServer.ok;

import com.sun.net.httpserver.HttpHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.raftactors.backup.BackupStore;

/** Credentials that are missing, expire or are replaced while a store is in use. */
class CredentialsTest extends WithScriptedServer {

  private static final String TOKEN = "X-Amz-Security-Token";

  @BeforeEach
  void removeTheKeys() {
    assumeTrue(
        System.getenv().keySet().stream()
            .noneMatch(name -> name.matches("AWS_(ACCESS|PROFILE|CONTAINER|WEB|ROLE).*")),
        "the SDK would use the credentials that the environment of the build names");
    properties.set("aws.accessKeyId", null).set("aws.secretAccessKey", null);
  }

  private void writeProfile(String token) throws IOException {
    Files.writeString(
        directory.resolve("credentials"),
        "[default]\naws_access_key_id=a\naws_secret_access_key=s\naws_session_token=" + token);
  }

  private static HttpHandler role(String token, Duration lifetime) {
    return ok(
        """
        <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
        <AccessKeyId>a</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
        <SessionToken>%s</SessionToken><Expiration>%s</Expiration>
        </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
        """
            .formatted(token, Instant.now().plus(lifetime)));
  }

  private void useWebIdentity() throws IOException {
    Path token = Files.writeString(directory.resolve("token"), "identity");
    properties
        .set("aws.webIdentityTokenFile", token.toString())
        .set("aws.roleArn", "arn:aws:iam::111122223333:role/backups")
        .set("aws.endpointUrlSts", server.endpoint());
  }

  @Test
  void upload_continuesWithTheNewProfile_whenItsTokenExpires() throws IOException {
    writeProfile("old");
    HttpHandler renewed =
        exchange -> {
          writeProfile("new");
          error(400, "ExpiredToken").handle(exchange);
        };
    server.answer(BEGUN, ok("", "ETag", "1"), renewed, ok("", "ETag", "2"));
    server.answer(ok("<CompleteMultipartUploadResult/>"));
    int size = Upload.SMALLEST_PART + 5;

    store("encryption=off").put("a", new Generated(size), size);

    assertThat(server.headers(TOKEN)).containsExactly("old", "old", "old", "new", "new");
    assertThat(server.requests.get(3).body).hasSize(5).isEqualTo(server.requests.get(2).body);
  }

  @Test
  void role_isAssumedAgain_beforeItsCredentialsExpire() throws IOException {
    useWebIdentity();
    server.answer(role("brief", Duration.ofSeconds(50)), role("lasting", Duration.ofHours(1)));
    server.answer(EMPTY_LIST, EMPTY_LIST);
    BackupStore store = store("");

    store.list();
    store.list();

    assertThat(server.headers(TOKEN)).containsExactly("null", "null", "lasting", "lasting");
  }

  @Test
  void role_isKept_whenTheServerLacksARequestOrThrottles() throws IOException {
    useWebIdentity();
    server.answer(role("lasting", Duration.ofHours(1)), error(501, "NotImplemented"));
    server.answer(ok("", ENCRYPTION, "AES256"), error(503, "SlowDown"), EMPTY_LIST);
    BackupStore store = store("attempts=1");

    store.put("a", new Generated(1), 1);
    assertThatThrownBy(store::list).hasMessageContaining("SlowDown");
    store.list();

    assertThat(server.headers(TOKEN).subList(1, 5)).containsOnly("lasting");
  }

  @Test
  void idleStore_hasNoThreads() throws IOException {
    useWebIdentity();
    server.answer(role("lasting", Duration.ofHours(1)), ok(""), ok("x"), EMPTY_LIST);
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    BackupStore store = store("encryption=off");

    store.put("a", new Generated(1), 1);
    store.get("a").close();
    store.list();

    await()
        .pollInSameThread()
        .atMost(Duration.ofSeconds(50))
        .untilAsserted(
            () ->
                assertThat(Thread.getAllStackTraces().keySet())
                    .filteredOn(each -> !before.contains(each))
                    .extracting(Thread::getName)
                    .isSubsetOf(ScriptedServer.THREAD));
    assertThat(Thread.getAllStackTraces().keySet())
        .extracting(Thread::getName)
        .noneMatch(name -> name.matches("sdk-.*|idle-connection-reaper|response-input-stream.*"));
  }

  @Test
  void store_worksLater_whenItsCredentialsWereMissingAtFirst() throws IOException {
    BackupStore store = store("");
    assertThatThrownBy(store::list)
        .hasMessageContainingAll("s3://bucket/kv: the listing has failed", "Set AWS_ACCESS_KEY_ID");

    writeProfile("late");
    server.answer(EMPTY_LIST);

    assertThat(store.list()).isEmpty();
  }
}

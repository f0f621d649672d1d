package org.raftactors.s3.internal;

import com.sun.net.httpserver.HttpHandler;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.backup.BackupStore;
import org.raftactors.s3.testing.SdkProperties;

/** Gives each test a scripted server, and confines the SDK to that server. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class WithScriptedServer {

  static final String ENCRYPTION = "x-amz-server-side-encryption";
  static final HttpHandler EMPTY_LIST =
      ScriptedServer.ok("<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>");
  static final HttpHandler BEGUN =
      ScriptedServer.ok(
          "<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>");

  @TempDir Path directory;
  ScriptedServer server;
  SdkProperties properties;

  @BeforeEach
  void start() throws IOException {
    server = new ScriptedServer();
    properties = SdkProperties.confinedTo(server.endpoint(), directory);
  }

  @AfterEach
  void stop() {
    properties.close();
    server.close();
  }

  static BackupStore store(String options) {
    return BackupStore.at("s3://bucket/kv" + (options.isEmpty() ? "" : "?" + options));
  }
}

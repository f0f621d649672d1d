package org.raftactors.internal.support.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretsInUrlsTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "s3://id:a@hunter2@bucket/kv",
        "s3://id:12/hunter2@bucket/kv",
        "s3://id:my hunter2@bucket/kv",
        "https://hunter2@store.test",
        "No suitable driver found for jdbc:postgresql://db:5432/shop?user=ann&password=hunter2",
        "jdbc:sqlserver://db;user=ann;pwd=hunter2"
      })
  void credentials_areRemoved(String text) {
    assertThat(LogText.withoutSecrets(text)).contains("***").doesNotContain("hunter2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "s3://bucket/a@b?kms-key=alias/shop",
        "pekko://shop@10.0.0.1:2551",
        "http://[::1]:8558: it asks n1@host",
        "http://n1:8558: it asks n1@host"
      })
  void otherAddresses_stay(String text) {
    assertThat(LogText.withoutSecrets(text)).isEqualTo(text);
  }

  @Test
  void quotedException_hasNoPassword() {
    assertThat(LogText.quote(new SQLException("jdbc:postgresql://db/shop?password=hunter2")))
        .contains("db/shop?password=***")
        .doesNotContain("hunter2");
  }
}

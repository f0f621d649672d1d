package org.raftactors.admin.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.junit.jupiter.api.Test;

class MetricsRouteTest {

  @Test
  void answer_tellsAnOldMicrometerFromAMissingArtifact() {
    assertThat(answer(new NoClassDefFoundError("PrometheusMeterRegistry")))
        .contains("1.14 or later", "PrometheusMeterRegistry")
        .doesNotContain("raft-cluster-metrics");
    assertThat(answer(new NoSuchMethodError("scrape"))).contains("1.14 or later");
    assertThat(answer(new ClassNotFoundException("Scraper"))).contains("raft-cluster-metrics");
  }

  private static String answer(Throwable cause) {
    return ((HttpEntity.Strict) MetricsRoute.unusable(cause).entity()).getData().utf8String();
  }
}

package org.raftactors.cluster.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.Test;

class IncludesTest {

  private static final String PROVIDER = "pekko.actor.provider";

  @Test
  void ownLine_isNamed_whenItOverridesTheInclude() {
    assertThat(Includes.remedy(load(""), PROVIDER)).startsWith("put include");
    assertThat(Includes.remedy(load(PROVIDER + " = local"), PROVIDER))
        .startsWith("remove that setting (String: 1)");
  }

  @Test
  void journal_isSentToItsOwnIncludes() {
    Config config =
        load("pekko.persistence.journal.plugin = raft-actors.persistence.replicated.journal");

    assertThat(Includes.remedy(config, PROVIDER))
        .contains("raft-persistence.conf")
        .doesNotContain("raft-node");
    assertThat(Includes.remedyForTls(config, PROVIDER)).contains("raft-persistence-tls.conf");
    assertThat(Includes.remedyForClient(config, PROVIDER, "-tls"))
        .contains("raft-persistence-client-tls.conf");
  }

  private static Config load(String text) {
    return ConfigFactory.load(ConfigFactory.parseString(text));
  }
}

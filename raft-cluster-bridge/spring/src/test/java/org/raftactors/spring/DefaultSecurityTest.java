package org.raftactors.spring;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.spring.Tally.Add;
import org.raftactors.spring.Tally.Sum;
import org.raftactors.state.StateStore;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;

@Tag("long")
@RaftTest(
    classes = {DefaultSecurityTest.WithoutChain.class, Tally.Routes.class},
    properties = {"server.address=127.0.0.1", "spring.security.user.password=secret"})
class DefaultSecurityTest {

  @EnableAutoConfiguration
  static final class WithoutChain {
    @Bean
    RaftApplication<Add, String, Sum> application(StateStore store) {
      return RaftApplication.of(Tally.CODECS, store.recording(new Tally.Machine()));
    }
  }

  @Test
  void bootsOwnChain_protectsTheRoutes(@Autowired ApplicationContext context) {
    assertThat(Tally.answer(context, "/sums/a", null)).startsWith("401 ");
    assertThat(Tally.answer(context, "/sums/a", null, "Authorization", "Basic dXNlcjpzZWNyZXQ="))
        .isEqualTo("200 {\"sum\":0}");
  }
}

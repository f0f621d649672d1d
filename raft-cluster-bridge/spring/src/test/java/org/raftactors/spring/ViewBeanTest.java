package org.raftactors.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.spring.Tally.Add;
import org.raftactors.spring.Tally.Sum;
import org.raftactors.state.RaftView;
import org.raftactors.state.Search;
import org.raftactors.state.StateStore;
import org.raftactors.state.Term;
import org.raftactors.state.ViewPage;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;

@Tag("long")
@RaftTest(classes = ViewBeanTest.Service.class, properties = "server.address=127.0.0.1")
class ViewBeanTest {
  private static final Duration CEILING = Duration.ofMinutes(3);

  @EnableAutoConfiguration
  static final class Service {
    @Bean
    RaftApplication<Add, String, Sum> application(StateStore store) {
      return RaftApplication.of(Tally.CODECS, store.recording(new Tally.Machine()));
    }

    @Bean
    RaftView<Long> bySum() {
      return RaftView.of("by-sum", "sum", Long.class, sum -> List.of(Term.of(sum)));
    }
  }

  @Test
  void viewBean_isBuiltAndSearched(
      @Autowired RaftClient<Add, String, Sum> client, @Autowired RaftView<Long> bySum) {
    var written = client.proposeOnce(new Add("a", 5), RequestId.forCommand("1"), CEILING);
    assertThat(written.toCompletableFuture().join().resultOrThrow()).isEqualTo(new Sum(5));

    var found = client.find(bySum, Search.all().from(5), CEILING).toCompletableFuture().join();

    assertThat(found.resultOrThrow().rows()).containsExactly(new ViewPage.Found<>("a", "sum", 5L));
  }
}

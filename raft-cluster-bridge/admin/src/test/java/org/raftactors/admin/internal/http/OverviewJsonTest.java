package org.raftactors.admin.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.runtime.explain.Overview;
import org.raftactors.cluster.internal.runtime.explain.ServiceFacts;
import org.raftactors.cluster.internal.runtime.explain.ServiceFacts.Period;
import org.raftactors.internal.support.monitoring.Histogram.Bucket;

class OverviewJsonTest {

  private static Period period(long millis, long fast, long slow, long late) {
    return new Period(
        millis,
        fast + slow + late,
        late,
        List.of(
            new Bucket(1_000_000, fast, 0),
            new Bucket(5_000_000, slow, 0),
            new Bucket(Long.MAX_VALUE, late, 0)));
  }

  @Test
  void load_addsUpRatesAndTakesThePercentileOfAllNodesTogether() {
    List<Period> older =
        List.of(period(10_000, 980, 0, 0), period(10_000, 0, 0, 10), period(10_000, 0, 0, 0));
    var services =
        Map.of(
            new NodeId("n1"), new ServiceFacts(true, Map.of(), older),
            new NodeId("n2"), new ServiceFacts(true, Map.of(), List.of(period(20_000, 0, 20, 0))));

    JsonNode json =
        OverviewJson.of(
            new Overview(Explanations.failedAt(), services, List.of()), false, new FakeNode());

    assertThat(json.path("load"))
        .map(JsonNode::toString)
        .containsExactly(
            "{\"requestsPerSecond\":99.0,\"failuresPerSecond\":0.0,\"p99Micros\":3000}",
            "{\"requestsPerSecond\":1.0,\"failuresPerSecond\":1.0,\"p99Micros\":5000}",
            "{\"requestsPerSecond\":0.0,\"failuresPerSecond\":0.0}");
  }

  @Test
  void equalFindings_areMarkedButStayForPrograms() {
    JsonNode findings =
        OverviewJson.of(
                new Overview(Explanations.failedAt(7, 8, 7), Map.of(), List.of()),
                false,
                new FakeNode())
            .path("findings");

    assertThat(findings).map(each -> each.has("repeated")).containsExactly(false, false, true);
    assertThat(findings.path(0).path("alsoOn")).hasToString("[\"n3\"]");
  }
}

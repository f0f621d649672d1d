package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.nodesim.ApplicationCluster.LONG;
import static org.raftactors.cluster.nodesim.ApplicationCluster.send;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.Token;
import org.raftactors.cluster.RequestId;

/** A recovered cluster meets the log tokens of its predecessor. */
@Tag("long")
class OldTokensTest {

  private static final String KEY = "k0";

  @AutoClose private final ApplicationCluster cluster = new ApplicationCluster(3, Map.of()).start();

  @Test
  void tokensOfLostWrites_areRefused_whenNoSurvivorHasSeenTheirTerms() throws IOException {
    write("kept");
    cluster.pass(2);
    cluster.node(1).kill();
    List<Token> lost = new ArrayList<>();
    for (int election = 0; election < 3; election++) {
      cluster.restart(cluster.node(2), 5);
      cluster.restart(cluster.node(3), 5);
      lost.add(write("lost" + election));
    }

    recoverFromTheFirstNode();
    for (int i = 0; i < 20; i++) {
      write("new" + i);
    }

    assertThat(lost)
        .map(this::readAtLeast)
        .allMatch(it -> it instanceof Rejection no && no.cause().equals(RejectCause.FOREIGN_TOKEN));
  }

  @Test
  void retryOfASurvivingWrite_getsATokenOfTheNewCluster() throws IOException {
    write("kept");
    cluster.pass(2);
    recoverFromTheFirstNode();

    assertThat(write("kept").term()).isEqualTo(write("new").term());
    cluster.assertValues(cluster.any(), List.of(KEY), "kept new ");
  }

  private void recoverFromTheFirstNode() throws IOException {
    ApplicationScenariosTest.recover(cluster, cluster.node(1));
    cluster.start();
  }

  private Token write(String entry) {
    var at = cluster.any();
    RequestId id = RequestId.of(entry, "");
    var result = send(at, () -> at.client(KEY).proposeOnce(KEY, KEY + " " + entry, id, LONG));
    return ((ProposalResult.Committed<String>) cluster.answer(result)).token();
  }

  private ReadResult<String> readAtLeast(Token token) {
    var at = cluster.any();
    return cluster.answer(
        send(at, () -> at.client(KEY).read(KEY, KEY, ReadLevel.atLeast(token), LONG)));
  }
}

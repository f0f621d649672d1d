package org.raftactors.cluster.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.UUID;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.PlainCodecs;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RequestId;

/** A text to which each command appends. */
final class Journal implements StateMachine<String, String, String> {
  static final RaftApplication<String, String, String> APPLICATION =
      RaftApplication.of(
          new Codecs<>(PlainCodecs.TEXT, PlainCodecs.TEXT, PlainCodecs.TEXT),
          partition -> new Journal());

  private String text = "";

  static String read(TestCluster cluster, NodeId node) {
    var client = cluster.client(node, APPLICATION);
    ReadResult<String> read = cluster.await(client.read("key", "", ReadLevel.LINEARIZABLE));
    return read instanceof ReadResult.Answered<String> answer ? answer.result() : read.toString();
  }

  static void append(TestCluster cluster, NodeId node, String text) {
    // With an id, the client itself retries across elections.
    RequestId id = RequestId.forCommand(UUID.randomUUID().toString());
    var client = cluster.client(node, APPLICATION);
    assertThat(cluster.await(client.proposeOnce("key", text, id, Duration.ofSeconds(90))))
        .isInstanceOf(ProposalResult.Committed.class);
  }

  @Override
  public String apply(ApplyContext context, String command) {
    text += command;
    return text;
  }

  @Override
  public String query(String query) {
    return text;
  }

  @Override
  public SnapshotView snapshot() {
    return SnapshotView.of(text.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public void restore(SnapshotReader in) throws IOException {
    text = new String(in.state().readAllBytes(), StandardCharsets.UTF_8);
  }
}

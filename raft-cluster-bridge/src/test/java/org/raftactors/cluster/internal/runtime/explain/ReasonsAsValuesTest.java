package org.raftactors.cluster.internal.runtime.explain;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.PartitionStatus.State;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.PlanWait;
import org.raftactors.internal.support.monitoring.FailureCode;
import org.raftactors.internal.support.monitoring.FailurePhrases;

/** Remedies go by the values that a node sends, and by its phrases only if it sends no values. */
class ReasonsAsValuesTest {

  private static final String THREW = "the state machine failed: p1/r3 ";

  private final Scene scene = new Scene(1);
  private final Scene.Node n3 = scene.node(3);

  private String remedy(Optional<String> code, String detail) {
    n3.failure = code;
    n3.detail = detail;
    return scene.explain(Optional.empty()).findings().stream()
        .map(Finding::remedy)
        .collect(Collectors.joining("\n"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          APPLY_FAILED        | cannot apply entry 5/2: cannot restore      | can apply the command
          REPLAY_DIFFERS      | has replayed its log                        | that ran before
          RESHAPE_FAILED      | cannot split at entry 5/2                   | split and merge
          RESHAPE_FAILED      | cannot merge at entry 5/2                   | split and merge
          END_BATCH_FAILED    | cannot end the batch                        | endBatch threw
          RESULT_STORE_FAILED | cannot read its ResultStore                 | ResultStore threw
          RESTORE_FAILED      | cannot restore a snapshot                   | whose restore reads
          OTHER_KIND          | cannot restore: it cannot change its kind   | either a DiskMachine
          CREATE_FAILED       | cannot make its state machine               | Factory.create
          SHARED_INSTANCE     | the factory must make a new state machine   | shared instance
          DISCARD_FAILED      | cannot delete what a state machine has left | discard threw
          STATE_MISFIT        | claims to have applied index 9              | partition aside
          MACHINE_FAILED      | cannot write its rows                       | While a majority works
          """)
  void remedyOfAStateMachine_survivesRewording(FailureCode code, String released, String advice) {
    remedy_survivesRewording(code, State.FAILED, THREW + released, advice);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          OUTVOTED           | FAILED    | its state is not that of the others: 5       | an analysis
          LOG_DAMAGED        | FAILED    | the journal is damaged, or of a version      | While a
          DISPUTED           | RESTORING | its state differs from that of another voter | can decide
          STORAGE_RETRIED    | RESTORING | the storage of its state machine has failed  | retries by
          EARLIER_CALL_HANGS | RESTORING | waiting for its state machine, which applies | hangs
          """)
  void remedy_survivesRewording(FailureCode code, State state, String released, String advice) {
    n3.state = state;
    Optional<String> sent = Optional.of(code.name());

    assertThat(remedy(Optional.empty(), released))
        .contains(advice)
        .isEqualTo(remedy(sent, "reworded"))
        .isEqualTo(remedy(sent, THREW + "says that an account cannot change its kind"));
  }

  @Test
  void codeOfALaterRelease_getsTheGeneralRemedy() {
    n3.state = State.FAILED;

    assertThat(remedy(Optional.of("NEWER"), THREW + "cannot apply entry"))
        .contains("While a majority works");
  }

  @Test
  void prefixesOfABareStatus_areTheReleasedOnes() {
    assertThat(
            List.of(
                FailurePhrases.THREW,
                FailurePhrases.HANGS,
                FailurePhrases.BLOCKED,
                FailurePhrases.WAITS_FOR_A_CALL))
        .containsExactly(
            "the state machine failed: ",
            "its state machine has not returned from a call for ",
            "its state machine is blocked",
            "waiting for its state machine, which ");
  }

  @Test
  void remedyForAJoiner_survivesRewording() {
    n3.ignored.add(joiner("it asks to join, but it is too old", Optional.of(true)));
    String released = remedy(Optional.empty(), "");
    n3.ignored.set(0, joiner("reworded", Optional.of(true)));

    assertThat(remedy(Optional.empty(), ""))
        .contains("If the new node has ended")
        .isEqualTo(released);
  }

  @Test
  void factsWithoutTheValues_giveTheSameReasons() throws IOException {
    List<NodeId> n2 = List.of(new NodeId("n2"));
    Map<Long, PlanWait> waits =
        Map.of(
            1L,
            PlanWait.forNodes("no majority, since n2 is short of disk space", n2, n2),
            2L,
            new PlanWait(
                "readers of p1 have not reached its seal", true, true, List.of(), List.of()));
    n3.placement = Optional.of(PlacementFacts.of(List.of(), waits));
    n3.failure = Optional.of("APPLY_FAILED");
    n3.detail = THREW + "cannot apply entry 5/2";
    n3.ignored.add(joiner("it asks to join, but it is too old", Optional.of(true)));
    NodeFacts facts = scene.answer(3).facts();

    NodeFacts older = withoutValues(facts);

    assertThat(FactsFormat.read(FactsFormat.write(facts))).isEqualTo(facts);
    assertThat(older.replicas().get(0).inner().orElseThrow().failure()).isEmpty();
    assertThat(older.replicas().get(0).failure()).isEqualTo(FailureCode.APPLY_FAILED);
    assertThat(older.belonging().orElseThrow().ignored().get(0).joiner()).isEmpty();
    PlacementFacts placement = facts.placement().orElseThrow();
    waits.forEach((plan, wait) -> assertThat(placement.waitOf(plan)).contains(wait));
  }

  private static NodeFacts.Ignored joiner(String reason, Optional<Boolean> flag) {
    return new NodeFacts.Ignored("n4", "d:1", Optional.empty(), reason, flag);
  }

  private static NodeFacts withoutValues(NodeFacts facts) throws IOException {
    CBORMapper mapper = new CBORMapper();
    JsonNode tree =
        mapper.readTree(
            new GZIPInputStream(new ByteArrayInputStream(FactsFormat.write(facts).get(0))));
    for (String field : List.of("failure", "waits", "joiner")) {
      tree.findParents(field).forEach(parent -> ((ObjectNode) parent).remove(field));
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    mapper.writeValue(new GZIPOutputStream(bytes), tree);
    return FactsFormat.read(List.of(bytes.toByteArray()));
  }
}

package org.raftactors.admin.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.runtime.post.KeyHistory;
import org.raftactors.internal.commands.history.HistoryPage;
import org.raftactors.internal.commands.history.KeyEvent;
import org.raftactors.internal.commands.history.KeyEvent.Outcome;
import org.raftactors.internal.commands.history.KeyEvent.Source;
import org.raftactors.internal.commands.post.KeyItems;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;

/** The words that operators read in a key's history. */
class HistoryJsonTest {
  private static final byte[] NONE = new byte[0];

  private static JsonNode shown(Source source, Outcome outcome, Letter... items) {
    byte[] packet = new Packet(Packet.Kind.ANSWER, List.of(items)).encode();
    var ending = new KeyEvent.Ending(outcome, "", "");
    var event = new KeyEvent(1, 1, source, "", 0, "", ending, 1, packet, 0);
    var page = new HistoryPage("", List.of(event), 1, 1, false, 0, HistoryPage.End.START, 0, 0);
    return HistoryJson.of(new KeyHistory(new PartitionId(1), new NodeId("n1"), "", page))
        .at("/events/0");
  }

  @Test
  void answerOfAHandler_saysWhetherItHasACommand() {
    Letter command = KeyItems.of("command", NONE, 0, 0, NONE);

    assertThat(shown(Source.CALL, Outcome.ANSWERED).path("summary").asText())
        .endsWith(
            "cancelled silently, or answered by its handler with null, so no command follows");
    assertThat(shown(Source.CALL, Outcome.ANSWERED, command).path("summary").asText())
        .endsWith("answered or cancelled, without effect if the call had already ended");
  }

  @Test
  void deletionOfAllRows_namesNoEmptyRow() {
    Letter deletion = KeyItems.of("rows-deleted", NONE, 0, 0, NONE);

    assertThat(
            shown(Source.REQUEST, Outcome.APPLIED, deletion).at("/effects/0/quotedName").asText())
        .isEqualTo("the first row");
  }
}

package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.ByteArrayOutputStream;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.PartitionId;
import org.raftactors.internal.actor.machine.applying.EntryContext;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;

class TicketsTest {

  private static final ApplyContext CONTEXT =
      new EntryContext(new PartitionId(1), new LogEntry(1, 1, 0, EntryKind.COMMAND, Payload.EMPTY));

  @Test
  void snapshot_canBeWritten_withTheLongestDeskName() {
    Tickets tickets = new Tickets();
    assertThat(tickets.apply(CONTEXT, new Tickets.Take("€".repeat(21_845)))).isEqualTo(1);
    assertThat(tickets.apply(CONTEXT, new Tickets.Take("d".repeat(65_536)))).isZero();
    assertThatCode(() -> tickets.snapshot().writeTo(new ByteArrayOutputStream()))
        .doesNotThrowAnyException();
  }
}

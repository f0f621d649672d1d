package org.raftactors.state.internal.store;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.Extension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.RowRange;
import org.raftactors.state.StateStore;

@SuppressWarnings("unused") // The check reads the fields by reflection.
class FieldCheckTest {

  private static class Clean implements DiskMachine<String, String, String> {
    private static final Codec<Long> AMOUNT = CborCodec.of(Long.class);
    private static final byte[] NAME = {1};
    private final List<String> currencies = List.of("EUR");
    private final Extension service =
        new Extension() {
          private final AtomicLong calls = new AtomicLong();
        };
    private final transient AtomicLong metric = new AtomicLong();
    private final RowRange ofALibrary = RowRange.withPrefix("entry/");
    private final BigDecimal fee = BigDecimal.ONE;
    private final Thread.State constant = Thread.State.NEW;

    @Override
    public String apply(ApplyContext context, String command, DiskState state) {
      return command;
    }

    @Override
    public String query(String query, DiskState state) {
      return query;
    }
  }

  private static final class Cache {
    private final List<String> recent = new ArrayList<>();
  }

  private static final class Stateful extends Clean {
    private static final AtomicLong TOTAL = new AtomicLong();
    private final Map<String, Long> balances = new HashMap<>();
    private final Cache cache = new Cache();
    private long count;
  }

  @Test
  void constantsAndTransientFields_areAccepted() {
    assertThatCode(() -> FieldCheck.refuseState(new Clean())).doesNotThrowAnyException();
  }

  @Test
  void fieldsWithState_areRefusedByName(@TempDir Path scratch) {
    try (StateStore store = StateStore.temporary(scratch)) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> store.recording(new Stateful()))
          .withMessageContainingAll(
              "Stateful.TOTAL", "Stateful.balances", "Cache.recent", "Stateful.count", "in rows")
          .withMessageNotContaining("Clean.");
    }
  }
}

package org.raftactors.state.store;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.Extension;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.slf4j.LoggerFactory;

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
    private final transient Map<String, Long> balances = new HashMap<>();
    private final Cache cache = new Cache();
    private long count;
  }

  private static List<String> warnings(DiskMachine<?, ?, ?> machine) {
    Logger logger = (Logger) LoggerFactory.getLogger(DiskMachine.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    try {
      assertThat(FieldCheck.warnOfState(machine)).as("outboxes").isEmpty();
    } finally {
      logger.detachAppender(lines);
    }
    return lines.list.stream()
        .map(line -> line.getFormattedMessage().replaceAll(".*Test\\$(\\S+)\\. All.*", "$1"))
        .toList();
  }

  @Test
  void constants_getNoWarning() {
    assertThat(warnings(new Clean())).isEmpty();
  }

  @Test
  void fieldsWithState_areNamed() {
    assertThat(warnings(new Stateful()))
        .containsExactlyInAnyOrder(
            "Stateful.TOTAL", "Stateful.balances", "Cache.recent", "Stateful.count");
  }
}

package org.raftactors.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.PlainCodecs.TEXT;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;

class MachineTestKitTest {

  private final MachineTestKit<String, String, String> kit =
      MachineTestKit.of(Scripted.CODECS, new Scripted(), Instant.EPOCH);

  @Test
  void run_deliversAChainOfMessages_withTheirSenders() {
    kit.run("a send b send c sender");

    assertThat(kit.run("c sender")).isEqualTo("bcaller");
  }

  @Test
  void advance_runsEachScheduledCommandAtItsTime() {
    kit.run("a tick");
    kit.advance(Duration.ofMillis(29_999));
    assertThat(kit.query("a")).isEqualTo("0;10;20;");

    kit.advance(Duration.ofMillis(1));
    assertThat(kit.query("a")).isEqualTo("0;10;20;30;");
    assertThat(kit.now()).isEqualTo(Instant.ofEpochSecond(30));
  }

  @Test
  void advance_findsTheCommandsOfManyKeys() {
    for (int key = 0; key < 500; key++) {
      kit.run("%d later %d send sum note x".formatted(key, key));
    }
    kit.advance(Duration.ofDays(1));

    assertThat(kit.query("sum")).hasSize(500);
  }

  @Test
  void cancel_comesTooLate_forACommandThatIsOnItsWay() {
    kit.run("a later a note early");
    kit.run("a cancel");
    kit.run("b later b note late");
    kit.pauseMessages();
    kit.advance(Duration.ofMinutes(1));
    assertThat(kit.run("b cancel")).isEmpty();

    kit.resumeMessages();
    assertThat(kit.query("all")).isEqualTo("[late]");
  }

  @Test
  void exception_reachesTheTestAndUndoesItsCommand() {
    assertThatThrownBy(() -> kit.run("a needs x")).isInstanceOf(Scripted.Refused.class);
    assertThatThrownBy(() -> kit.query("refused")).isInstanceOf(Scripted.Refused.class);
    assertThat(kit.query("a")).isEmpty();
  }

  @Test
  void messageThatThrows_holdsBackItsPair_untilItSucceeds() {
    assertThatThrownBy(() -> kit.run("a send b needs x")).isInstanceOf(Scripted.Refused.class);
    kit.run("a send b note y");
    assertThat(kit.query("b")).isEmpty();

    kit.run("c send b note x");
    assertThat(kit.query("b")).isEqualTo("x!y");
  }

  @Test
  void secondKey_isAlwaysRefused() {
    String text = "has the key \"a\", but touches the second key \"b\"";
    var withoutKeys = MachineTestKit.of(new Codecs<>(TEXT, TEXT, TEXT), new Scripted());

    assertThatThrownBy(() -> withoutKeys.run("a touch b")).hasMessageContaining(text);
    assertThatThrownBy(() -> kit.run("a touch b")).hasMessageContaining(text);
    assertThatThrownBy(() -> kit.run("a hide b")).hasMessageContaining(text);
    assertThatThrownBy(() -> kit.query("a b")).hasMessageContaining(text);
    assertThatThrownBy(() -> kit.run("c send a touch b")).hasMessageContaining(text);
    assertThat(kit.query("b")).isEmpty();
  }

  @Test
  void result_mustSuitItsCodec_unlessNobodyGetsIt() {
    kit.run("a send b null");

    assertThatThrownBy(() -> kit.run("a null")).hasMessageContaining("null does not come back");
  }

  @Test
  @SuppressWarnings("NullAway")
  void nullAsARow_isRefusedWithAdvice() {
    var clearing =
        new DiskMachine<String, String, String>() {
          @Override
          public String apply(ApplyContext context, String key, DiskState state) {
            state.of(key).put("row", String.class, null);
            return key;
          }

          @Override
          public String query(String key, DiskState state) {
            return key;
          }
        };

    assertThatThrownBy(() -> MachineTestKit.of(Scripted.CODECS, clearing).run("a"))
        .hasMessageContaining("delete the row instead");
  }

  record Boxed(Object value) {}

  @Test
  void result_isRefusedAsOnANode_ifItWouldArriveChanged() {
    var boxing =
        new DiskMachine<String, String, Boxed>() {
          @Override
          public Boxed apply(ApplyContext context, String key, DiskState state) {
            state.of(key).put("row", TEXT, "written");
            return new Boxed(new Boxed(key));
          }

          @Override
          public Boxed query(String key, DiskState state) {
            return new Boxed(state.of(key).get("row", TEXT).orElse("none"));
          }
        };
    var boxes = MachineTestKit.of(Codecs.of(String.class, String.class, Boxed.class), boxing);

    assertThatThrownBy(() -> boxes.run("a")).hasMessageContaining("does not come back");
    assertThat(boxes.query("a")).isEqualTo(new Boxed("none"));
  }

  @Test
  void randomNumbers_differButRepeatWithTheSameStart() {
    String drawn = kit.run("a draw");

    assertThat(drawn.split(" ", 2)).doesNotHaveDuplicates();
    assertThat(kit.run("b draw")).isNotEqualTo(drawn);
    assertThat(MachineTestKit.of(Scripted.CODECS, new Scripted(), Instant.EPOCH).run("a draw"))
        .isEqualTo(drawn);
  }

  @Test
  @Tag("long")
  void endlessCommands_failTheTest() {
    assertThatThrownBy(() -> kit.run("a loop")).hasMessageContainingAll("without end", "a loop");
  }

  @Test
  void badTimes_areRefusedAndChangeNothing() {
    assertThatThrownBy(() -> kit.advance(Duration.ofSeconds(-1))).hasMessageContaining("PT-1S");
    assertThatThrownBy(() -> kit.advance(Duration.ofSeconds(Long.MAX_VALUE)))
        .hasMessageContaining("9999");
    assertThatThrownBy(() -> MachineTestKit.of(Scripted.CODECS, new Scripted(), Instant.MIN))
        .hasMessageContaining("1970");
    assertThat(kit.now()).isEqualTo(Instant.EPOCH);
  }
}

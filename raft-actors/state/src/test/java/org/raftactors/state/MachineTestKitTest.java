package org.raftactors.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.PlainCodecs.TEXT;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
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
  void textRow_isNeverReadAsANumber() {
    var machine =
        new DiskMachine<String, String, String>() {
          @Override
          public String apply(ApplyContext context, String text, DiskState state) {
            state.of("key").put("row", String.class, text);
            return text;
          }

          @Override
          public String query(String type, DiskState state) {
            Rows rows = state.of("key");
            return switch (type) {
              case "long" -> rows.get("row", Long.class).orElseThrow().toString();
              case "text" -> rows.get("row", TEXT).orElseThrow();
              default -> rows.scan(RowRange.all(), 1).getFirst().value(String.class);
            };
          }
        };
    var texts = MachineTestKit.of(new Codecs<>(TEXT, TEXT, TEXT), machine);

    for (String text : List.of("5", "", "\u00fc\ufffd")) {
      texts.run(text);
      assertThat(texts.query("string")).isEqualTo(text);
      assertThat(texts.query("text")).isEqualTo(text);
      assertThatThrownBy(() -> texts.query("long"))
          .hasMessageContaining("the stored value is a String");
    }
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

    assertThatThrownBy(() -> kit.run("a null"))
        .hasMessageContaining("null does not come back")
        .hasMessageContaining("use a record");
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

  record Mistaken(String call) {}

  @ParameterizedTest
  @ValueSource(strings = {"send", "send to a key", "schedule"})
  void objectThatIsNoCommand_isRefusedWithBothTypes(String call) {
    var sending =
        new DiskMachine<Mistaken, String, String>() {
          @Override
          public String apply(ApplyContext context, Mistaken command, DiskState state) {
            Rows rows = state.of("a");
            switch (command.call()) {
              case "send" -> rows.send(new Boxed(1));
              case "schedule" -> rows.schedule("later", context.timestamp(), new Boxed(1));
              default -> rows.send("b", new Boxed(1));
            }
            return "sent";
          }

          @Override
          public String query(String key, DiskState state) {
            return key;
          }
        };
    var codecs = Codecs.of(Mistaken.class, String.class, String.class).withKeys(any -> "a");

    assertThatThrownBy(() -> MachineTestKit.of(codecs, sending).run(new Mistaken(call)))
        .hasMessageContainingAll("only commands of its state machine", "Boxed is no", "Mistaken");
  }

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
  void successiveCommands_shareTheirIndex() {
    kit.run("a place");
    kit.run("a place");

    assertThat(kit.query("a")).isEqualTo("1/0;1/1;");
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
  @Tag("long")
  void commandsThatFollowTheRealClock_failTheTest() {
    var present = MachineTestKit.of(Scripted.CODECS, new Scripted());
    present.run("a renew");

    assertThatThrownBy(() -> present.advance(Duration.ofDays(65)))
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll("context.timestamp()", "a renew");
  }

  @Test
  void deploy_isNotNoticedByTheSameBuild() {
    var deployed = MachineTestKit.of(Scripted.CODECS, new Scripted(), Instant.EPOCH);
    for (String command :
        List.of("a tick", "b place", "b draw", "c send b place", "d later d draw")) {
      kit.run(command);
      kit.advance(Duration.ofSeconds(25));
      deployed = deployed.deploy(Scripted.CODECS, new Scripted());
      deployed.run(command);
      deployed = deployed.deploy(Scripted.CODECS, new Scripted());
      deployed.advance(Duration.ofSeconds(25));
    }

    assertThat(deployed.now()).isEqualTo(kit.now());
    assertThat(deployed.query("all")).isEqualTo(kit.query("all"));
  }

  @Test
  void deploy_keepsPausedMessages_inTheirOrder() {
    kit.run("a send b note 1");
    kit.pauseMessages();
    kit.run("a send b note 2");
    var next = kit.deploy(Scripted.CODECS, new Scripted());
    next.run("a send b note 3");
    assertThat(next.query("b")).isEqualTo("1");

    next.resumeMessages();
    assertThat(next.query("b")).isEqualTo("123");
    assertThatThrownBy(() -> kit.query("b")).hasMessageContaining("deploy has returned");
  }

  private static Codecs<String, String, String> reading(UnaryOperator<String> change) {
    var commands =
        new Codec<String>() {
          @Override
          public byte[] encode(String command) {
            return TEXT.encode(command);
          }

          @Override
          public String decode(byte[] bytes, int offset, int length) {
            return change.apply(TEXT.decode(bytes, offset, length));
          }
        };
    return new Codecs<>(commands, TEXT, TEXT).withKeys(command -> command.split(" ", 2)[0]);
  }

  @Test
  void deploy_deliversTheMessagesThatItsBuildAccepts() {
    assertThatThrownBy(() -> kit.run("a send b needs x")).isInstanceOf(Scripted.Refused.class);
    kit.run("a send b note y");
    var same = kit.deploy(Scripted.CODECS, new Scripted());
    assertThat(same.query("b")).isEmpty();

    var fixed = same.deploy(reading(command -> command.replace("needs", "note")), new Scripted());

    assertThat(fixed.query("b")).isEqualTo("xy");
  }

  @Test
  void deploy_failsAndChangesNothing_ifOneWaitingCommandIsUnreadable() {
    for (int key = 0; key < 200; key++) {
      kit.run("%s later %s note x".formatted(key, key));
    }
    kit.pauseMessages();
    kit.run("a send b note x");
    UnaryOperator<String> refusing =
        command -> {
          if (command.startsWith("150 ")) {
            throw new IllegalArgumentException("unknown form");
          }
          return command;
        };

    assertThatThrownBy(() -> kit.deploy(reading(refusing), new Scripted()))
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll("'later'", "'150'", "unknown form");
    assertThatThrownBy(() -> kit.deploy(reading(it -> it.replace("b ", "c ")), new Scripted()))
        .hasMessageContainingAll("message 1", "'a'", "another key");
    kit.resumeMessages();
    assertThat(kit.query("b")).isEqualTo("x");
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

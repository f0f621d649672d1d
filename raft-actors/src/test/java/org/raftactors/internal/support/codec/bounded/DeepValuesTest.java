package org.raftactors.internal.support.codec.bounded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;
import com.typesafe.config.ConfigFactory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.raftactors.Codec;
import org.raftactors.ReadBack;
import org.raftactors.codec.CodecException;
import org.raftactors.internal.support.codec.ValueCheck;

/** A small stack stands for a JVM that has not compiled the codec yet. */
class DeepValuesTest {

  sealed interface Rule {}

  record Any() implements Rule {}

  record And(String condition, Rule rest) implements Rule {}

  /** Reading it calls the recursive hashCode of its element. */
  record Rules(Set<Rule> all) {}

  record Endless(int number) {
    @JsonValue
    Object next() {
      return new Endless(number + 1);
    }
  }

  private static final Codec<Rule> RULE = Codec.of(Rule.class);

  /** Stores only the depth, but recurses in both directions. */
  private static final Codec<Rule> RECURSIVE =
      new Codec<>() {
        @Override
        public byte[] encode(Rule rule) {
          return ByteBuffer.allocate(Integer.BYTES).putInt(measure(rule)).array();
        }

        private int measure(Rule rule) {
          return rule instanceof And and ? measure(and.rest()) + 1 : 1;
        }

        @Override
        public Rule decode(byte[] bytes, int offset, int length) {
          return build(ByteBuffer.wrap(bytes, offset, length).getInt());
        }

        private Rule build(int levels) {
          return levels == 1 ? new Any() : new And("a", build(levels - 1));
        }
      };

  private static Rule rule(int levels) {
    Rule rule = new Any();
    for (int i = 1; i < levels; i++) {
      rule = new And("a", rule);
    }
    return rule;
  }

  private static int levelsOf(Rule rule) {
    int levels = 1;
    for (Rule rest = rule; rest instanceof And and; rest = and.rest()) {
      levels++;
    }
    return levels;
  }

  private static <T> T onSmallStack(Callable<T> work) throws Exception {
    FutureTask<T> task = new FutureTask<>(work);
    new Thread(null, task, "small-stack", 160 << 10).start();
    return task.get();
  }

  private static ValueCheck check(String settings) {
    return ValueCheck.of(
        ConfigFactory.parseString("raft-actors.codecs {" + settings + "}")
            .withFallback(ConfigFactory.defaultReference()));
  }

  @Test
  void deepestValue_isCheckedAndRead_onASmallStack() throws Exception {
    for (int levels : List.of(99, 100, 101, 1000)) {
      Rule rule = rule(levels);
      byte[] bytes = onSmallStack(() -> check("").encodeCommand(RULE, rule));

      assertThat(onSmallStack(() -> ReadBack.encode(RULE, rule))).isEqualTo(bytes);
      assertThat(onSmallStack(() -> ReadBack.encodeExactly(RULE, rule))).isEqualTo(bytes);
      assertThat(levelsOf(onSmallStack(() -> RULE.decode(bytes, 0, bytes.length))))
          .isEqualTo(levels);
    }
  }

  @Test
  void recursiveMethodsOfRecords_overflowNoStack() throws Exception {
    Rules rules = new Rules(Set.of(rule(998)));

    assertThat(onSmallStack(() -> check("").encodeCommand(Codec.of(Rules.class), rules)))
        .isNotEmpty();
    assertThat(onSmallStack(() -> CodecCalls.show(rules))).startsWith("Rules[all=[And[");
    assertThat(CodecCalls.show(rule(1_000_000))).isEqualTo("a " + And.class.getName());
  }

  @Test
  void deeperValue_isRefused_withTheSetting() {
    assertThat(check("max-depth = 20").encodeCommand(RULE, rule(20))).isNotEmpty();
    assertThat(check("max-depth = 200").encodeCommand(RULE, rule(200))).isNotEmpty();
    for (int most : List.of(20, 200)) {
      assertThatThrownBy(() -> check("max-depth = " + most).encodeCommand(RULE, rule(most + 1)))
          .isInstanceOf(CodecException.class)
          .hasMessageContainingAll("And", "raft-actors.codecs.max-depth = " + most, "flat list");
    }
    assertThatThrownBy(() -> RULE.encode(rule(1001)))
        .hasMessageContainingAll("more than 1000 levels", "max-depth");
    assertThatThrownBy(() -> check("max-depth = 1001"))
        .hasMessageContainingAll("raft-actors.codecs.max-depth", "1001");
  }

  @Test
  void cycleOrEndlessRecursion_isRefused_withoutAnError() {
    List<Object> cycle = new ArrayList<>();
    cycle.add(cycle);

    assertThatThrownBy(() -> Codec.of(Object.class).encode(cycle))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("cycles");
    assertThatThrownBy(() -> Codec.of(Endless.class).encode(new Endless(0)))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("without end");
  }

  @Test
  void ownCodec_readsWhatWasAcceptedAndRefusesMoreWithoutAnError() throws Exception {
    byte[] bytes = onSmallStack(() -> check("").encodeCommand(RECURSIVE, rule(20_000)));

    assertThat(levelsOf(onSmallStack(() -> CodecCalls.decode(RECURSIVE, bytes)))).isEqualTo(20_000);
    assertThatThrownBy(() -> check("").encodeCommand(RECURSIVE, rule(1_000_000)))
        .isInstanceOf(CodecException.class);
  }

  @Test
  void largeStack_keepsTheCallersInterruptAndReplay() {
    Replaying.begin();
    Thread.currentThread().interrupt();
    try {
      assertThat(LargeStack.FOR_STORED_VALUES.call(true, Replaying::isUnderWay)).isTrue();
    } finally {
      Replaying.end();
      assertThat(Thread.interrupted()).isTrue();
    }
    assertThat(LargeStack.FOR_STORED_VALUES.call(true, Replaying::isUnderWay)).isFalse();
  }

  @Test
  void depthOfBytes_isThatOfTheirValue() throws IOException {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 200; i++) {
      int levels = CborDepth.SHALLOW - 2 + random.nextInt(5);
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      try (CBORGenerator cbor = new CBORFactory().createGenerator(out)) {
        nest(cbor, levels, random);
      }
      byte[] bytes = out.toByteArray();
      assertThat(CborDepth.isDeep(bytes)).isEqualTo(levels > CborDepth.SHALLOW);

      random.nextBytes(bytes);
      var unused = CborDepth.isDeep(bytes); // Damaged bytes throw nothing.
    }
  }

  /** Writes containers of each kind, with a shallow sibling before the deep element. */
  private static void nest(CBORGenerator cbor, int levels, SplittableRandom random)
      throws IOException {
    if (levels == 0) {
      switch (random.nextInt(3)) {
        case 0 -> cbor.writeNumber(random.nextLong());
        case 1 -> cbor.writeString("\u009f".repeat(random.nextInt(300)));
        default -> cbor.writeBinary(new byte[] {(byte) 0x9f, (byte) 0xff});
      }
      return;
    }
    int kind = random.nextInt(4);
    cbor.writeTag(1000);
    switch (kind) {
      case 0 -> cbor.writeStartArray();
      case 1 -> cbor.writeStartArray(null, 2);
      case 2 -> cbor.writeStartObject();
      default -> cbor.writeStartObject(2);
    }
    for (int inner : List.of(Math.min(levels - 1, random.nextInt(2)), levels - 1)) {
      if (kind >= 2) {
        cbor.writeFieldName("field");
      }
      nest(cbor, inner, random);
    }
    if (kind >= 2) {
      cbor.writeEndObject();
    } else {
      cbor.writeEndArray();
    }
  }
}

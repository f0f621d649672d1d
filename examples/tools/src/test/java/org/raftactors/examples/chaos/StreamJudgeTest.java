package org.raftactors.examples.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.raftactors.Token;
import org.raftactors.examples.chaos.StreamRun.Element;

class StreamJudgeTest {

  private static final Element A = element(3, "a");
  private static final Element B = element(5, "b");
  private static final Element C = element(8, "c");

  private static Element element(long index, String key) {
    return new Element(Token.parse("1.1.1." + index), 100 * index, key, List.of(1L));
  }

  private static StreamRun after(long index, Element... elements) {
    return new StreamRun("n1", 1, index, List.of(elements));
  }

  private static String found(Consumer<StreamJudge> check, StreamRun... runs) {
    Findings findings = new Findings();
    check.accept(new StreamJudge(List.of(runs), findings));
    return String.join("\n", findings.violations());
  }

  @Test
  void streams_mustBeAlike_whenResumedAnywhere() {
    StreamRun whole = after(0, A, B, C);
    assertThat(found(StreamJudge::alike, whole, after(0, A), after(3, B), after(6, C))).isEmpty();
    for (StreamRun wrong :
        List.of(
            after(0, A, C),
            after(3, C),
            after(3, A),
            after(0, A, A),
            after(0, B, A),
            after(3, element(5, "x")))) {
      assertThat(found(StreamJudge::alike, whole, wrong))
          .as("%s", wrong)
          .contains("skips, repeats or changes");
    }
  }

  @Test
  void write_mayBeMissingOnlyWhereTheLogWasCompacted() {
    Consumer<StreamJudge> check = judge -> judge.contain(List.of(new StreamJudge.Write(1, 5, "b")));
    assertThat(found(check, after(0, A, B))).isEmpty();
    assertThat(found(check, after(0, A), after(5, C))).isEmpty();
    assertThat(found(check, after(0, A), after(4, C))).contains("lack a write");
    assertThat(found(check, after(0, A, C), after(2, A))).contains("lack a write");
  }

  @Test
  void commands_areAsManyAsWereApplied() {
    assertThat(found(judge -> judge.count(2, true), after(0, A, B), after(0, A))).isEmpty();
    assertThat(found(judge -> judge.count(3, false), after(0, A, B))).isEmpty();
    assertThat(found(judge -> judge.count(3, true), after(0, A, B))).contains("but 3 were");
    assertThat(found(judge -> judge.count(1, false), after(0, A, B))).contains("but 1 were");
  }

  @Test
  void timer_isShownOnce_ifItFiredAndWasDue() {
    assertThat(found(timer(300, 1), after(0, A))).isEmpty();
    assertThat(found(timer(301, 1), after(0, A))).contains("before it was due");
    assertThat(found(timer(300, 0), after(0, A))).contains("without effect");
    assertThat(found(timer(300, 1), after(0, A, element(4, "a")))).contains("without effect");
  }

  private static Consumer<StreamJudge> timer(long due, long value) {
    Trial trial =
        new Trial(Trial.Kind.TIMER, "a", List.of(new Trial.Step(Trial.Promise.OPEN, 0, due)));
    return judge -> judge.showOnlyEffects(List.of(trial), Map.of("a", value));
  }

  @Test
  void steps_areOrderedByGeneration_acrossPartitions() {
    // A merge takes the key to a lower id and index, a split to a higher id.
    assertThat(stepsAt("2.1.1.90", "1.3.1.7")).isEmpty();
    assertThat(stepsAt("1.1.1.90", "2.2.1.7")).isEmpty();
    assertThat(stepsAt("1.3.1.7", "2.1.1.90")).contains("out of order");
    assertThat(stepsAt("2.2.1.7", "1.1.1.90")).contains("out of order");
    assertThat(stepsAt("1.3.1.8", "1.3.1.7")).contains("out of order");
  }

  /** Judges a session whose two steps the streams show at these tokens. */
  private static String stepsAt(String first, String second) {
    Trial.Step step = new Trial.Step(Trial.Promise.ONCE, 0, 0);
    Trial trial = new Trial(Trial.Kind.SESSION, "a", List.of(step, step));
    return found(
        judge -> judge.showOnlyEffects(List.of(trial), Map.of("a", 0x11L)),
        step(first, 0),
        step(second, 1));
  }

  private static StreamRun step(String text, int step) {
    Token token = Token.parse(text);
    Element element = new Element(token, 0, "a", List.of(Trial.amount(step)));
    return new StreamRun("n1", token.partition().value(), token.index() - 1, List.of(element));
  }

  @Test
  void repeatedRequest_isNotShown() {
    Consumer<StreamJudge> check = judge -> judge.showOnlyAt("a", Set.of(3L));
    assertThat(found(check, after(0, A, B))).isEmpty();
    assertThat(found(check, after(0, A, element(4, "a")))).contains("repeated request");
  }
}

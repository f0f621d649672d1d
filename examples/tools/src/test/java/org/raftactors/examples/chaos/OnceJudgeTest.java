package org.raftactors.examples.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.raftactors.Token;
import org.raftactors.examples.chaos.Increments.Answer;
import org.raftactors.examples.chaos.Trial.Kind;
import org.raftactors.examples.chaos.Trial.Promise;
import org.raftactors.examples.chaos.Trial.Step;

class OnceJudgeTest {

  private static final Step ONCE = new Step(Promise.ONCE, 0, 0);
  private static final Step NEVER = new Step(Promise.NEVER, 0, 0);
  private static final Step UNKNOWN = new Step(Promise.UNKNOWN, 0, 0);

  private static String found(Consumer<Findings> judge) {
    Findings findings = new Findings();
    judge.accept(findings);
    return String.join("\n", findings.violations());
  }

  private static Answer answer(int id, long value, long index) {
    return new Answer(id, value, Token.parse("1.1.1." + index), "");
  }

  private static String counter(int sent, long value, Answer... answers) {
    return found(findings -> OnceJudge.counter(sent, List.of(answers), Set.of(), value, findings));
  }

  private static String trial(Kind kind, long value, Step... steps) {
    return found(
        findings ->
            OnceJudge.trials(
                List.of(new Trial(kind, "k", List.of(steps))), Map.of("k", value), findings));
  }

  private static Step saw(long sum) {
    return new Step(Promise.ONCE, sum, 0);
  }

  @Test
  void counter_mustBeExact() {
    Answer[] answers = {answer(0, 2, 6), answer(1, 1, 5), answer(0, 2, 6)};
    assertThat(counter(2, 2, answers)).isEmpty();
    assertThat(counter(2, 3, answers)).contains("the counter is 3 after 2");
    assertThat(counter(2, 1, answers)).contains("the counter is 1 after 2");
  }

  @Test
  void unansweredIncrement_makesTheRunInconclusive() {
    Findings findings = new Findings();
    OnceJudge.counter(2, List.of(answer(0, 1, 5)), Set.of(), 2, findings);
    assertThat(findings.verdict()).isEqualTo(Findings.Verdict.INCONCLUSIVE);
  }

  @Test
  void incrementWithALostResult_mustBeAppliedOnce() {
    List<Answer> answers = List.of(answer(0, 1, 5));
    Set<Integer> lost = Set.of(0, 1);
    Findings exact = new Findings();
    OnceJudge.counter(2, answers, lost, 2, exact);
    assertThat(exact.verdict()).isEqualTo(Findings.Verdict.PASSED);
    assertThat(found(findings -> OnceJudge.counter(2, answers, lost, 1, findings)))
        .contains("the counter is 1 after 2 increments, of which 2 were acknowledged");
    assertThat(found(findings -> OnceJudge.counter(2, answers, lost, 3, findings)))
        .contains("the counter is 3");
  }

  @Test
  void increment_hasOneAnswerOfItsOwn() {
    assertThat(counter(1, 1, answer(0, 1, 5), answer(0, 1, 6))).contains("another answer");
    assertThat(counter(2, 2, answer(0, 1, 5), answer(1, 1, 6))).contains("value of another one");
  }

  @Test
  void step_isAppliedAsOftenAsPromised() {
    assertThat(trial(Kind.SESSION, 0x0101, ONCE, NEVER, UNKNOWN, UNKNOWN)).isEmpty();
    assertThat(trial(Kind.TIMER, 0, ONCE)).contains("applied 0 times");
    assertThat(trial(Kind.TIMER, 2, ONCE)).contains("applied 2 times");
    assertThat(trial(Kind.TIMER, 17, ONCE)).contains("has come to 0x11");
    assertThat(trial(Kind.TICKET, 1, NEVER)).contains("applied 1 times");
    assertThat(trial(Kind.SESSION, 0x21, ONCE, UNKNOWN)).contains("step 1", "applied 2 times");
  }

  @Test
  void session_keepsItsOrder_afterAnUnknownStep() {
    assertThat(trial(Kind.SESSION, 0x101, saw(1), UNKNOWN, saw(0x101))).isEmpty();
    assertThat(trial(Kind.SESSION, 0x111, saw(1), UNKNOWN, saw(0x101))).contains("order");
    assertThat(trial(Kind.SESSION, 0x11, saw(0x11), saw(0x10))).contains("order");
  }

  @Test
  void batch_isAppliedWhollyOrNotAtAll() {
    assertThat(trial(Kind.BATCH, 0, UNKNOWN, UNKNOWN)).isEmpty();
    assertThat(trial(Kind.BATCH, 0x11, UNKNOWN, UNKNOWN)).isEmpty();
    assertThat(trial(Kind.BATCH, 0x01, UNKNOWN, UNKNOWN)).contains("in part");
  }

  @Test
  void firstDecision_counts() {
    assertThat(decisions(false, "RolledBack", "RolledBack")).isEmpty();
    assertThat(decisions(false, "RolledBack", "Applied")).contains("means RolledBack");
    assertThat(decisions(true, "NotFound", "NotFound")).contains("means Applied");
  }

  private static String decisions(boolean commits, String... outcomes) {
    return found(findings -> OnceJudge.decisions("k", commits, List.of(outcomes), findings));
  }
}

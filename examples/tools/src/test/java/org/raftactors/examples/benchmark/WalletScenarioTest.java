package org.raftactors.examples.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WalletScenarioTest {

  private final Results results =
      new Results(new PrintStream(OutputStream.nullOutputStream(), false, UTF_8));
  private final List<String> calls = new ArrayList<>();

  private record Scripted(
      String name, long missingCents, Iterator<Integer> rates, List<String> calls) implements Bank {
    @Override
    public void openUpTo(int accounts) {
      calls.add(name + " opens " + accounts);
    }

    @Override
    public void fillUpTo(int ids, int accounts) {
      calls.add(name + " fills " + ids);
    }

    @Override
    public void prewarm(int accounts, int seconds) {}

    @Override
    public ObjectNode measure(Operation operation, int accounts, int window, int seconds) {
      calls.add(name + " loads " + accounts + " for " + seconds);
      return JsonNodeFactory.instance.objectNode().put("ops_s", rates.next());
    }
  }

  private Bank bank(String name, long missingCents, Integer... rates) {
    return new Scripted(name, missingCents, List.of(rates).iterator(), calls);
  }

  private boolean run(String line, Bank... banks) throws Exception {
    Options options = Options.parse(("--scenario wallet " + line).split(" "));
    return new WalletScenario(options, results, List.of(banks)).run();
  }

  private Stream<Double> ratios() {
    return results.lines().stream()
        .filter(line -> line.has("ratio"))
        .map(line -> line.path("ratio").asDouble());
  }

  @ParameterizedTest
  @ValueSource(longs = {-1, 0, 1})
  void run_fails_whenACentDiffers(long missing) throws Exception {
    assertThat(run("--cases hot --rounds 1", bank(Results.OURS, missing, 1)))
        .isEqualTo(missing == 0);
  }

  @Test
  void ratio_isTheMedianOfRoundsInTurns() throws Exception {
    run("--cases hot", bank(Results.OURS, 0, 10, 40, 90), bank("p", 0, 1, 40, 30));

    assertThat(ratios()).containsExactly(3.0);
    assertThat(calls)
        .filteredOn(call -> call.endsWith("loads 1 for 6"))
        .map(call -> call.charAt(0))
        .containsExactly('r', 'p', 'p', 'r', 'r', 'p');
  }

  @Test
  void onlyPostgres_countsWithItsBestSmallerWindow() throws Exception {
    run(
        "--cases deposit --rounds 1",
        bank(Results.OURS, 0, 8, 8, 8),
        bank(PostgresWallet.NAME, 0, 1, 4, 2),
        bank(WalletCluster.FORGETTING, 0, 1, 4, 2));

    assertThat(ratios()).containsExactly(8.0, 2.0, 2.0, 8.0, 2.0, 4.0);
  }

  @Test
  void largeCases_growTheStateFirst() throws Exception {
    run(
        "--cases late,many --rounds 1 --accounts 5 --many-accounts 7 --ids 9",
        bank("p", 0, 1, 1, 1, 1));

    assertThat(calls.stream().distinct())
        .containsExactly(
            "p opens 5", "p opens 7", "p loads 7 for 6", "p fills 9", "p loads 5 for 6");
  }

  @Test
  void steadyCase_isOneMinuteWithoutTheVariants() throws Exception {
    run(
        "--cases steady --accounts 5",
        bank(Results.OURS, 0, 8),
        bank("p", 0, 2),
        bank(WalletCluster.ROCKSDB_LOG, 0));

    assertThat(calls).endsWith("raft-actors loads 5 for 60", "p loads 5 for 60");
    assertThat(ratios()).containsExactly(4.0);
  }

  @Test
  void callersWithoutRetries_endAtTheFirstFailure() {
    var failure = new IllegalStateException();
    LongFunction<CompletionStage<?>> request =
        i -> {
          calls.add("request " + i);
          return CompletableFuture.failedStage(failure);
        };

    assertThatThrownBy(() -> Callers.withoutRetries(2, i -> true, request)).hasCause(failure);
    assertThat(calls).containsExactly("request 0");
  }

  @Test
  void caller_retriesTheSameRequestAndCountsItOnce() {
    Callers callers =
        new Callers(
            i -> i < 3,
            i -> {
              AtomicBoolean failed = new AtomicBoolean();
              return () ->
                  failed.getAndSet(true)
                      ? CompletableFuture.completedStage(10 + i)
                      : CompletableFuture.failedStage(new IllegalStateException());
            });

    var figures = callers.run(2);

    assertThat(figures.path("first_error").asText()).contains("IllegalStateException");
    assertThat(figures.retain("done", "sum", "errors"))
        .hasToString("{\"done\":3,\"sum\":33,\"errors\":3}");
  }

  @Test
  void pgbenchLog_countsWithoutWarmUpAndClosing() {
    List<String> log = List.of("0 1 900 0 1 0", "0 2 5 0 8 0", "0 3 7 0 9 0", "0 4 900 0 9 500000");

    assertThat(PostgresWallet.figures(log, 2, 0.1))
        .hasToString("{\"ops_s\":10,\"p50_us\":7,\"p99_us\":7}");
  }
}

package org.raftactors.internal.commands.calls.attempts;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.raftactors.Codec;
import org.raftactors.PlainCodecs;
import org.raftactors.internal.commands.calls.CallKind;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.slf4j.MDC;

/** What handlers and codecs find on their threads, which are real here. */
class HandlerContextTest {

  private final ClassLoader classes = Attempts.class.getClassLoader();
  private final ClassLoader foreign = new ClassLoader(classes) {};
  private final Attempts attempts = new Attempts(new ProcessCalls(ProcessEnvironment.real(), null));
  private final List<ClassLoader> seen = new CopyOnWriteArrayList<>();

  @AfterEach
  void close() {
    attempts.close();
  }

  private FakePartition partition(CallKind.Handler handler) {
    var kind = new CallKind("mail", String.class, PlainCodecs.TEXT, handler, 1, Duration.ofDays(1));
    return new FakePartition(attempts, 1, kind);
  }

  private static void until(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(5)).atMost(Duration.ofMinutes(3)).until(condition);
  }

  @Test
  void attempt_inheritsNeitherTheMdcNorTheClassLoaderOfAnEarlierOne() {
    FakePartition partition =
        partition(
            (call, request) -> {
              String found = String.valueOf(MDC.get("customer"));
              seen.add(Thread.currentThread().getContextClassLoader());
              MDC.put("customer", call.key());
              Thread.currentThread().setContextClassLoader(foreign);
              return completedFuture(found);
            });
    partition.lead().calls("mail", "k", 50);
    until(() -> partition.pending() == 0);

    assertThat(partition.outcomes).containsOnly("null");
    assertThat(seen).containsOnly(classes);
  }

  @Test
  void outcomeOfAStage_isEncodedWithTheApplicationsClasses_whileItsThreadKeepsItsOwn() {
    CompletableFuture<String> answer = new CompletableFuture<>();
    FakePartition partition = partition((call, request) -> answer);
    partition.commands =
        new Codec<>() {
          @Override
          public byte[] encode(String value) {
            seen.add(Thread.currentThread().getContextClassLoader());
            return PlainCodecs.TEXT.encode(value);
          }

          @Override
          public String decode(byte[] bytes, int offset, int length) {
            return PlainCodecs.TEXT.decode(bytes, offset, length);
          }
        };
    partition.lead().call("mail", "k");
    until(() -> answer.getNumberOfDependents() > 0);
    ClassLoader own = Thread.currentThread().getContextClassLoader();

    Thread.currentThread().setContextClassLoader(foreign);
    answer.complete("sent");
    ClassLoader afterwards = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(own);
    until(() -> partition.pending() == 0);

    assertThat(seen).containsOnly(classes);
    assertThat(afterwards).isSameAs(foreign);
  }
}

package org.raftactors.cluster;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.raftactors.internal.support.process.Stages;

/**
 * Checks that raft-actors and this module take everything that differs from run to run from their
 * {@code ProcessEnvironment}. Otherwise a seed of the simulation of nodes would not repeat its run.
 * The patterns match calls, written as {@code package.Class.method(SimpleName,SimpleName)}.
 */
@AnalyzeClasses(packages = "org.raftactors", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("long")
class DeterminismTest {

  /** Packages and classes that never run in a simulation. */
  private static final List<String> NOT_SIMULATED =
      List.of(
          "internal.support.process.RealProcess", // the production side of the seam
          "internal.support.process.Threads", // makes the threads of that side
          "testkit", // the simulators themselves
          "cluster.testkit",
          "planted", // test code from a jar, which ArchUnit takes for main code
          "fixtures", // likewise
          "persistence", // a model replaces the store
          "state.internal.storage.Folders", // a sorted map replaces RocksDB and its files
          "state.internal.storage.RocksStorage",
          "state.internal.storage.Room",
          "state.internal.storage.Stalls",
          "state.internal.store.StateSettings",
          "state.internal.store.Stores", // chooses between the production side of that seam and the
          // map
          "internal.network.link", // a model replaces the TCP links
          "internal.support.loop", // only the links and the dispatchers use it
          "internal.support.security", // TLS is switched off
          "cluster.dispatcher", // lanes of the event loop replace the dispatchers
          "cluster.RefusedStart"); // its thread starts only with exit-jvm = on

  private static final String FUTURE = "java.util.concurrent.(CompletableFuture|CompletionStage)";

  @ArchTest
  static final ArchRule clocksComeFromTheEnvironment =
      forbid(
          "read a clock of the JVM",
          calls(
              "java.lang.System.(nanoTime|currentTimeMillis)",
              "java.time.\\w+.(now|system\\w*|tick\\w*)"),
          "state.MachineTestKit", // begins at the time of day, and runs only in unit tests
          "internal.support.monitoring.ThrottledLog"); // decides only which lines are logged

  @ArchTest
  static final ArchRule randomnessComesFromTheEnvironment =
      forbid(
          "draw numbers without a seed",
          calls(
              "java.util.(Splittable)?Random.<init>\\(\\)",
              "java.security.SecureRandom.",
              "java.util.concurrent.ThreadLocalRandom.",
              "java.util.random.RandomGenerator.(getDefault|of)",
              "java.util.UUID.randomUUID",
              "java.util.Collections.shuffle\\(List\\)",
              "java.lang.(Strict)?Math.random",
              "java.nio.file.Files.createTemp"),
          "cluster.WebRequest"); // only id() without a header, which no simulation calls

  @ArchTest
  static final ArchRule timersAndThreadsComeFromTheEnvironment =
      forbid(
          "use a timer or a thread of the JVM",
          calls(
              FUTURE + ".(orTimeout|completeOnTimeout|delayedExecutor)",
              FUTURE + ".get\\(long",
              "java.lang.Thread.(<init>|sleep|join)",
              "org.raftactors.internal.support.process.Threads.(daemon|timer)",
              "java.util.Timer.",
              "java.util.concurrent.(Executors.|TimeUnit.sleep|CountDownLatch.await)",
              "java.util.concurrent.locks.LockSupport.park"),
          "internal.support.codec.bounded.LargeStack"); // its caller waits, so nothing runs at the

  // same time

  @ArchTest
  static final ArchRule nothingRunsInTheCommonPool =
      forbid(
          "use the common pool",
          calls(
                  FUTURE + ".\\w+Async\\((?![^)]*Executor\\))",
                  FUTURE + ".defaultExecutor",
                  "java.util.concurrent.ForkJoinPool.",
                  "java.util.[\\w.]+.parallel",
                  // It attaches its reply to a stage from Pekko. Use pipeToSelf with DirectAsk.
                  "org.apache.pekko.actor.typed.javadsl.ActorContext.ask")
              .or(DeterminismTest::takesStageFromPekko),
          "cluster.internal.client.routing.DirectAsk"); // unwraps the Scala future

  @ArchTest
  static final ArchRule pathsComeFromTheEnvironment =
      forbid(
          "use the default file system",
          calls(
              "java.nio.file.(Path.(of|toFile)|Paths.get)\\(",
              "java.io.\\w*File\\w*(?<!Exception).<init>"),
          "internal.support.settings.LostSettings", // reads again the real files that the
          // configuration came from
          "cluster.internal.support.storage.StorageSettings"); // computes the text of a setting,

  // and opens no file

  @ArchTest
  static final ArchRule theMachineComesFromTheEnvironment =
      forbid(
          "depend on the heap, the garbage collector or a further actor system",
          calls(
              "java.lang.Runtime.",
              "java.lang.System.exit",
              "java.util.(Weak|Identity)HashMap.<init>",
              "org.apache.pekko.actor.(typed.)?ActorSystem.create"),
          "internal.support.codec.bounded.CodecCalls"); // the heap decides only about values above

  // 16 MiB

  /** Even the synchronous methods of such a stage use the common pool. */
  private static boolean takesStageFromPekko(JavaCodeUnitAccess<?> call) {
    return call.getTargetOwner().getName().startsWith("org.apache.pekko.")
        && call.getTarget().getRawReturnType().isEquivalentTo(CompletionStage.class)
        // The result of runAll is never used, and after returns an ordinary future.
        && !List.of("runAll", "after").contains(call.getName())
        && accesses(call.getOrigin())
            .noneMatch(other -> other.getTargetOwner().isEquivalentTo(Stages.class));
  }

  /** Matches calls by regular expressions for their beginning, in which a dot is only a dot. */
  private static Predicate<JavaCodeUnitAccess<?>> calls(String... beginnings) {
    Pattern pattern = Pattern.compile(String.join("|", beginnings).replace(".", "\\."));
    return call -> pattern.matcher(text(call)).lookingAt();
  }

  private static String text(JavaCodeUnitAccess<?> call) {
    return call.getTarget().getRawParameterTypes().stream()
        .map(JavaClass::getSimpleName)
        .collect(
            Collectors.joining(
                ",", call.getTargetOwner().getName() + "." + call.getName() + "(", ")"));
  }

  /** Returns the calls of a method or constructor, and its method references. */
  private static Stream<JavaCodeUnitAccess<?>> accesses(JavaCodeUnit unit) {
    return Stream.concat(
        unit.getCallsFromSelf().stream(), unit.getCodeUnitReferencesFromSelf().stream());
  }

  private static ArchRule forbid(
      String what, Predicate<JavaCodeUnitAccess<?>> forbidden, String... exceptions) {
    String excepted =
        Stream.of(NOT_SIMULATED, List.of(exceptions))
            .flatMap(List::stream)
            .map(Pattern::quote)
            .collect(Collectors.joining("|", "org\\.raftactors\\.(", ")([.$].*)?"));
    return classes()
        .that(
            DescribedPredicate.<JavaClass>describe(
                "run in a simulation", type -> !type.getName().matches(excepted)))
        .should(
            new ArchCondition<>("not " + what) {
              @Override
              public void check(JavaClass type, ConditionEvents events) {
                type.getCodeUnits().stream()
                    .flatMap(DeterminismTest::accesses)
                    .filter(forbidden)
                    .forEach(
                        call ->
                            events.add(
                                SimpleConditionEvent.violated(
                                    call, text(call) + " at " + call.getSourceCodeLocation())));
              }
            })
        .because("a simulation replaces ProcessEnvironment, which offers the same");
  }
}

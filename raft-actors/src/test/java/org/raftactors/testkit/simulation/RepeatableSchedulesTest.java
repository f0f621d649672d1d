package org.raftactors.testkit.simulation;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.Timer;
import java.util.UUID;
import org.raftactors.Role;
import org.raftactors.TransferOutcome;
import org.raftactors.testkit.internal.actors.EventQueue;

/** No clock, no thread, no file, no hash order: the same seed plays the same schedule. */
@AnalyzeClasses(
    packages = "org.raftactors.testkit.simulation",
    importOptions = RepeatableSchedulesTest.WithoutItsTests.class)
class RepeatableSchedulesTest {

  private static final String SIMULATION = "org.raftactors.testkit.simulation..";

  static final class WithoutItsTests implements ImportOption {
    @Override
    public boolean includes(Location location) {
      return !location.contains("Test.class")
          && !location.contains("Test$")
          && !location.contains("FakeReplica");
    }
  }

  @ArchTest
  static final ArchRule aSimulationUsesTheCoreAndTheCheckerOnly =
      classes()
          .that()
          .resideInAPackage(SIMULATION)
          .should()
          .onlyDependOnClassesThat(
              resideInAnyPackage(
                      SIMULATION,
                      "org.raftactors.internal.core..",
                      "org.raftactors.core.membership",
                      "org.raftactors.testkit.linearizability",
                      "org.raftactors.testkit.internal.linearizability",
                      "java.lang",
                      "java.lang.invoke", // what lambdas and records are compiled to
                      "java.lang.runtime",
                      "java.util",
                      "java.util.function",
                      "java.util.random",
                      "java.util.stream",
                      "org.jspecify.annotations")
                  .or(belongToAnyOf(EventQueue.class, Role.class, TransferOutcome.class))
                  .and(not(assignableTo(HashMap.class)))
                  .and(not(assignableTo(HashSet.class)))
                  .and(not(assignableTo(IdentityHashMap.class)))
                  .and(not(assignableTo(Random.class)))
                  .and(not(assignableTo(UUID.class)))
                  .and(not(assignableTo(Timer.class)))
                  .and(not(assignableTo(Thread.class))));

  @ArchTest
  static final ArchRule aSimulationHasNoOtherClockThanItsOwn =
      noClasses()
          .that()
          .resideInAPackage(SIMULATION)
          .should()
          .callMethod(System.class, "nanoTime")
          .orShould()
          .callMethod(System.class, "currentTimeMillis")
          .orShould()
          .callMethod(System.class, "identityHashCode", Object.class)
          .orShould()
          .callMethod(Math.class, "random")
          .orShould()
          .callConstructor(SplittableRandom.class);
}

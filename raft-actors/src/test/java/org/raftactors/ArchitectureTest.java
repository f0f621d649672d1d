package org.raftactors;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.fixtures.Layers;

@ArchTag("long")
@AnalyzeClasses(packages = "org.raftactors", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {

  private static final String ACTOR = "org.raftactors.internal.actor";
  private static final String MACHINE = ACTOR + ".machine";
  private static final String CORE = "org.raftactors.internal.core..";
  private static final String TESTKIT = "org.raftactors.testkit..";

  /** Annotations such as {@code InternalApi}, which are not loaded when the code runs. */
  private static final String MARKS = "org.apache.pekko.annotation";

  @ArchTest
  static final ArchRule thePackagesFormLayers =
      new Layers("org.raftactors", "core", "support", "network", "commands", "actor", "offline")
          .rule();

  @ArchTest
  static final ArchRule thePackagesHaveNoCycles =
      slices().matching("org.raftactors.internal.(**)").should().beFreeOfCycles();

  /** No Pekko, no logger, no thread, no file: what is not listed here is not pure. */
  @ArchTest
  static final ArchRule theCoreUsesCollectionsAndFunctionsOnly =
      classes()
          .that()
          .resideInAPackage(CORE)
          .should()
          .onlyDependOnClassesThat(
              resideInAnyPackage(
                      CORE,
                      "java.lang",
                      "java.lang.annotation",
                      "java.lang.invoke", // what lambdas and records are compiled to
                      "java.lang.runtime",
                      "java.nio", // buffers only
                      "java.nio.charset",
                      "java.util",
                      "java.util.function",
                      "java.util.random",
                      "java.util.stream",
                      "java.util.zip",
                      MARKS,
                      "org.jspecify.annotations")
                  .or(belongToAnyOf(ReplicaId.class, Role.class, TransferOutcome.class)));

  @ArchTest
  static final ArchRule theCoreHasNoClockAndNoThreadAndNoChance =
      noClasses()
          .that()
          .resideInAPackage(CORE)
          .should()
          .callMethod(System.class, "nanoTime")
          .orShould()
          .callMethod(System.class, "currentTimeMillis")
          .orShould()
          .callMethod(Math.class, "random")
          .orShould()
          .dependOnClassesThat()
          .areAssignableTo(Thread.class)
          .orShould()
          .dependOnClassesThat()
          .areAssignableTo(java.util.Random.class)
          .orShould()
          .dependOnClassesThat()
          .areAssignableTo(java.util.Timer.class);

  @ArchTest
  static final ArchRule aPartitionNeedsNoClusterAndNoStore =
      noClasses()
          .that()
          .resideInAnyPackage(
              "org.raftactors",
              "org.raftactors.internal.actor..",
              "org.raftactors.internal.commands.apply..",
              "org.raftactors.internal.support.codec..",
              "org.raftactors.internal.network.link..",
              "org.raftactors.internal.support.loop..",
              "org.raftactors.internal.commands.snapshot..",
              "org.raftactors.internal.commands.backup..",
              "org.raftactors.backup",
              "org.raftactors.codec",
              "org.raftactors.snapshot",
              "org.raftactors.internal.support.requests")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "org.apache.pekko.cluster..",
              "org.apache.pekko.remote..",
              "org.raftactors.cluster..",
              "org.raftactors.persistence..",
              "org.rocksdb..");

  @ArchTest
  static final ArchRule applyingKnowsNoSnapshots =
      noClasses()
          .that()
          .resideInAPackage("org.raftactors.internal.commands.apply..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "org.raftactors.internal.commands.snapshot..", "org.raftactors.snapshot");

  @ArchTest
  static final ArchRule theReplicaHasLayers =
      layeredArchitecture()
          .consideringOnlyDependenciesInLayers()
          .layer("actor")
          .definedBy(ACTOR)
          .layer("intake")
          .definedBy(ACTOR + ".intake")
          .layer("log")
          .definedBy(ACTOR + ".log")
          .layer("divergence")
          .definedBy(ACTOR + ".divergence")
          .layer("shared")
          .definedBy(ACTOR + ".shared")
          .layer("machine")
          .definedBy(MACHINE + "..")
          .whereLayer("intake")
          .mayOnlyAccessLayers("shared", "machine")
          .whereLayer("log")
          .mayOnlyAccessLayers("shared", "machine")
          .whereLayer("divergence")
          .mayOnlyAccessLayers("shared", "machine")
          .whereLayer("shared")
          .mayOnlyAccessLayers("machine")
          .whereLayer("machine")
          .mayNotAccessAnyLayer();

  @ArchTest
  static final ArchRule theJobsAroundTheStateMachineHaveAnOrder =
      layeredArchitecture()
          .consideringOnlyDependenciesInLayers()
          .layer("host")
          .definedBy(MACHINE + ".host")
          .layer("evaluating")
          .definedBy(MACHINE + ".evaluating")
          .layer("applying")
          .definedBy(MACHINE + ".applying")
          .layer("starting")
          .definedBy(MACHINE + ".starting")
          .layer("answering")
          .definedBy(MACHINE + ".answering")
          .layer("common")
          .definedBy(MACHINE)
          .whereLayer("evaluating")
          .mayOnlyAccessLayers("applying", "starting", "answering", "common")
          .whereLayer("applying")
          .mayOnlyAccessLayers("starting", "answering", "common")
          .whereLayer("starting")
          .mayOnlyAccessLayers("common")
          .whereLayer("answering")
          .mayOnlyAccessLayers("common")
          .whereLayer("common")
          .mayNotAccessAnyLayer();

  /** Only the actor and the simulator drive the core. */
  @ArchTest
  static final ArchRule theCoreIsDrivenByTheActorAndItsSimulatorAlone =
      noClasses()
          .that(
              not(resideInAPackage("org.raftactors.internal.actor.."))
                  .and(not(resideInAPackage(CORE))))
          .should()
          .dependOnClassesThat()
          .haveFullyQualifiedName("org.raftactors.internal.core.RaftCore");

  /** Code that runs in production does not know that it is tested. */
  @ArchTest
  static final ArchRule nothingDependsOnTheTestkit =
      noClasses()
          .that()
          .resideOutsideOfPackage(TESTKIT)
          .should()
          .dependOnClassesThat()
          .resideInAPackage(TESTKIT);
}

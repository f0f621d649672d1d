package org.raftactors.cluster;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.raftactors.codec.CodecException;
import org.raftactors.fixtures.Layers;
import org.raftactors.internal.actor.lookup.DeferredStart;
import org.raftactors.internal.actor.lookup.ReplicaLookup;
import org.raftactors.internal.actor.lookup.ReplicaNode;
import org.raftactors.internal.actor.machine.StartProgress;
import org.raftactors.internal.actor.machine.Timeless;
import org.raftactors.internal.actor.shared.Alarms;
import org.raftactors.internal.support.codec.ValueCheck;
import org.raftactors.internal.support.codec.bounded.CodecCalls;
import org.raftactors.internal.support.codec.bounded.KeyedCodec;
import org.raftactors.internal.support.codec.bounded.ValueTooLargeException;
import org.raftactors.persistence.rocksdb.RocksDbCleanup;
import org.raftactors.persistence.rocksdb.RocksDbStores;
import org.raftactors.persistence.rocksdb.internal.ReadOnlyStore;
import org.raftactors.persistence.rocksdb.internal.RocksDbCounters;
import org.raftactors.persistence.rocksdb.internal.RocksDbWriteHints;
import org.raftactors.persistence.rocksdb.internal.WriteTimes;
import org.raftactors.persistence.rocksdb.internal.files.FileProblem;
import org.raftactors.persistence.rocksdb.internal.files.OwnFiles;
import org.raftactors.persistence.rocksdb.internal.format.JournalDamage;

@ArchTag("long")
@AnalyzeClasses(
    packages = "org.raftactors.cluster",
    importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {

  private static final String CLIENT = "org.raftactors.cluster.internal.client";

  private static final String PURE =
      ".*\\.(BootstrapProtocol|JoinProtocol|StoreMemory|StoreHistory|Holdings|BegunReplicas"
          + "|RecentRuns|FormationPolicy|ProposalPipeline|LeaderTracker|ReadPlan|RetryPauses|Roster"
          + "|BalancePlanner|Pacing|Leaderships|Fitness|Strangers"
          + "|(system|placement)\\.(?!package-info).*)";

  @ArchTest
  static final ArchRule thePackagesFormLayers =
      new Layers(
              "org.raftactors.cluster", "support", "map", "client", "runtime", "operations", "node")
          .rule();

  @ArchTest
  static final ArchRule onlyPublicPartsOfTheOtherModulesAreUsed =
      noClasses()
          .should()
          .dependOnClassesThat(
              JavaClass.Predicates.resideInAnyPackage(
                      "org.raftactors.internal.actor..",
                      "org.raftactors.internal.support.codec..",
                      "org.raftactors.internal.network.link..",
                      "org.raftactors.persistence.rocksdb.internal..",
                      "org.rocksdb..")
                  // Clients share the check of values with leaders. Nodes answer their replicas'
                  // lookups, report their starts and alarms, know the store's files, hints and
                  // figures,
                  // compare their applications' codecs, and mark the map's state machine as
                  // timeless.
                  .and(
                      DescribedPredicate.not(
                          JavaClass.Predicates.belongToAnyOf(
                              Alarms.class,
                              StartProgress.class,
                              DeferredStart.class,
                              ReplicaLookup.class,
                              ReplicaNode.class,
                              ReadOnlyStore.class,
                              RocksDbWriteHints.class,
                              RocksDbCounters.class,
                              WriteTimes.class,
                              JournalDamage.class,
                              OwnFiles.class,
                              FileProblem.class,
                              Timeless.class,
                              KeyedCodec.class,
                              ValueCheck.class,
                              CodecException.class,
                              CodecCalls.class,
                              ValueTooLargeException.class))));

  @ArchTest
  static final ArchRule theStoreIsObtainedThroughTheEnvironment =
      noClasses()
          .that()
          .resideOutsideOfPackage("org.raftactors.cluster.internal.support.environment")
          .should()
          .callMethod(RocksDbStores.class, "get", ClassicActorSystemProvider.class)
          .orShould()
          .callMethod(ReadOnlyStore.class, "open", Path.class, Path.class)
          .orShould()
          .dependOnClassesThat()
          .belongToAnyOf(RocksDbCleanup.class);

  @ArchTest
  static final ArchRule openTelemetryIsLoadedOnlyOnRequest =
      noClasses()
          .that()
          .haveNameNotMatching(".*\\.RaftTracing(\\$.*)?")
          .should()
          .dependOnClassesThat()
          .haveNameMatching("io\\.opentelemetry\\..*|.*\\.RaftTracing");

  @ArchTest
  static final ArchRule ofTheCoreOnlyIdsAndOutcomesAreUsed =
      noClasses()
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "org.raftactors.internal.core.message..",
              "org.raftactors.internal.core.write..",
              "org.raftactors.internal.core.replication..");

  @ArchTest
  static final ArchRule decisionsArePure =
      noClasses()
          .that()
          .haveNameMatching(PURE)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("org.apache.pekko..", "org.slf4j..", "java.util.concurrent..")
          .orShould()
          .callMethod(System.class, "nanoTime")
          .orShould()
          .callMethod(System.class, "currentTimeMillis");

  @ArchTest
  static final ArchRule onlyTheNodeAndTheFormationKnowThePekkoCluster =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "org.raftactors.cluster",
              "org.raftactors.cluster.internal.support.formation..",
              "org.raftactors.cluster.internal.node..")
          .and()
          .haveSimpleNameNotContaining("QuickFailureDetector") // It needs Pekko's internals.
          .and()
          .haveNameNotMatching(".*\\.NodeCommand\\$.*")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("org.apache.pekko.cluster..");

  @ArchTest
  static final ArchRule thePackagesHaveNoCycles =
      slices().matching("org.raftactors.cluster.(**)").should().beFreeOfCycles();

  @ArchTest
  static final ArchRule theClientHasLayers =
      layeredArchitecture()
          .consideringOnlyDependenciesInLayers()
          .layer("engine")
          .definedBy(CLIENT)
          .layer("once")
          .definedBy(CLIENT + ".once")
          .layer("read")
          .definedBy(CLIENT + ".read")
          .layer("waiting")
          .definedBy(CLIENT + ".waiting")
          .layer("plain")
          .definedBy(CLIENT + ".plain")
          .layer("routing")
          .definedBy(CLIENT + ".routing")
          .whereLayer("once")
          .mayOnlyAccessLayers("plain", "routing")
          .whereLayer("read")
          .mayOnlyAccessLayers("plain", "routing")
          .whereLayer("waiting")
          .mayOnlyAccessLayers("routing")
          .whereLayer("plain")
          .mayOnlyAccessLayers("routing")
          .whereLayer("routing")
          .mayNotAccessAnyLayer();

  @ArchTest static final ArchRule hostingOnlyFollowsTheMap = usesNoneOf("hosting", "placement");

  @ArchTest static final ArchRule statusOnlyReads = usesNoneOf("status", "hosting", "moves");

  @ArchTest
  static final ArchRule movesReachReplicasOnlyThroughMessages = usesNoneOf("moves", "hosting");

  private static ArchRule usesNoneOf(String user, String... others) {
    return noClasses()
        .that()
        .resideInAPackage("org.raftactors.cluster.." + user)
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            Stream.of(others)
                .map(each -> "org.raftactors.cluster.." + each)
                .toArray(String[]::new));
  }
}

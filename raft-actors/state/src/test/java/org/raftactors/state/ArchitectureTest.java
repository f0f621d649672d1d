package org.raftactors.state;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.codec.CodecException;
import org.raftactors.internal.actor.machine.FinalResults;
import org.raftactors.internal.actor.machine.Timeless;
import org.raftactors.internal.actor.machine.applying.BatchContext;
import org.raftactors.internal.actor.machine.applying.WriteBehind;
import org.raftactors.internal.commands.snapshot.StateStorePurges;
import org.raftactors.internal.core.invariant.InvariantViolation;
import org.raftactors.internal.core.once.Verdict;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.codec.ValueCheck;
import org.raftactors.internal.support.codec.bounded.CodecCalls;
import org.raftactors.internal.support.codec.bounded.ValueTooLargeException;
import org.raftactors.internal.support.monitoring.EndedIds;
import org.raftactors.internal.support.monitoring.FailureCode;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.ReplicaSample;
import org.raftactors.internal.support.monitoring.StateStoreSample;
import org.raftactors.internal.support.monitoring.StuckReplicas;
import org.raftactors.internal.support.process.TestClock;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.internal.support.util.Wtf8;
import org.raftactors.persistence.rocksdb.internal.FullCompaction;
import org.raftactors.persistence.rocksdb.internal.files.Directories;
import org.raftactors.persistence.rocksdb.internal.files.OwnFiles;
import org.raftactors.persistence.rocksdb.internal.files.OwnerOnly;
import org.raftactors.persistence.rocksdb.internal.files.RocksDbFormat;
import org.raftactors.persistence.rocksdb.internal.files.RocksDbVersion;
import org.raftactors.testkit.internal.actors.CallSource;
import org.raftactors.testkit.internal.actors.LocalCalls;
import org.raftactors.testkit.internal.actors.LocalPartition;
import org.raftactors.testkit.internal.actors.Mistake;
import org.raftactors.testkit.internal.actors.OfflineStorage;
import org.raftactors.testkit.internal.actors.SimulatedStorage;

@ArchTag("long")
@AnalyzeClasses(
    packages = "org.raftactors.state",
    importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {

  private static final String MODULE = "org.raftactors.state";

  /**
   * The files of the public API, as the root pom lists them for the Javadoc. They are read late,
   * because Maven looks for tests in another working directory.
   */
  private static final class Api {
    static final Set<String> FILES = publicFiles();
  }

  /**
   * The internal types that exist for storage adapters and their test kits, besides the packages
   * post, calls, recording and memory.
   */
  private static final Set<String> HOOKS =
      Set.of(
          BatchContext.class.getName(),
          CodecCalls.class.getName(),
          Verdict.Direct.class.getName(),
          CodecException.class.getName(),
          FailureCode.class.getName(),
          FailureCode.Carrier.class.getName(),
          FinalResults.class.getName(),
          EndedIds.class.getName(),
          FullCompaction.class.getName(),
          Directories.class.getName(),
          OwnFiles.class.getName(),
          OwnerOnly.class.getName(),
          InvariantViolation.class.getName(),
          CallSource.class.getName(),
          LocalCalls.class.getName(),
          LocalPartition.class.getName(),
          LogText.class.getName(),
          Mistake.class.getName(),
          OfflineStorage.class.getName(),
          RocksDbFormat.class.getName(),
          RocksDbVersion.class.getName(),
          StateStorePurges.class.getName(),
          StateStoreSample.Condition.class.getName(),
          StepBound.class.getName(),
          KeySpace.class.getName(),
          Monitor.class.getName(),
          ReplicaSample.class.getName(),
          SimulatedStorage.class.getName(),
          StateStoreSample.class.getName(),
          TestClock.class.getName(),
          Wtf8.class.getName(),
          StuckReplicas.class.getName(),
          Timeless.class.getName(),
          ValueCheck.class.getName(),
          ValueTooLargeException.class.getName(),
          WriteBehind.class.getName());

  /** The methods of the API that exist for storage adapters, and take or return those types. */
  private static final Set<String> HOOK_METHODS =
      Set.of("keepResultsIn", "keySpace", "withNodeStorage");

  @ArchTest
  static final ArchRule theModuleUsesOnlyPublicTypes =
      noClasses()
          .should()
          .dependOnClassesThat(
              describe("are internal to another module", ArchitectureTest::isInternal));

  @ArchTest
  static final ArchRule theModuleUsesOnlyPublicMembers =
      noClasses()
          .should()
          .accessTargetWhere(
              describe(
                  "the target is internal to another module",
                  access ->
                      isOfAnotherModule(access.getTargetOwner())
                          && !HOOK_METHODS.contains(access.getName())
                          && access.getTarget().isAnnotatedWith(InternalApi.class)));

  /** So the simulations run the same adapter as a node does. */
  @ArchTest
  static final ArchRule theAdapterKnowsNeitherRocksDbNorFilesNorActors =
      noClasses()
          .that()
          .resideInAPackage(MODULE + ".internal.rows")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "org.rocksdb..",
              "java.nio.file..",
              "org.apache.pekko.actor..",
              MODULE + ".internal.store");

  private static boolean isOfAnotherModule(JavaClass type) {
    String name = type.getBaseComponentType().getName();
    return name.startsWith("org.raftactors.") && !name.startsWith(MODULE + ".");
  }

  private static boolean isInternal(JavaClass used) {
    JavaClass type = used.getBaseComponentType();
    String file = type.getName().replaceAll("\\$.*", "").replace('.', '/');
    String folder = type.getPackageName().replace('.', '/');
    return isOfAnotherModule(type)
        && !HOOKS.contains(type.getName())
        && !type.getPackageName().endsWith(".post")
        && !type.getPackageName().endsWith(".calls")
        && !type.getPackageName().endsWith(".recording")
        && !type.getPackageName().endsWith(".memory")
        && (type.isAnnotatedWith(InternalApi.class)
            || !(Api.FILES.contains(file + ".java") || Api.FILES.contains(folder + "/*.java")));
  }

  private static Set<String> publicFiles() {
    try {
      return Pattern.compile("<sourceFileInclude>(.*?)</sourceFileInclude>")
          .matcher(Files.readString(Path.of("../../pom.xml")))
          .results()
          .map(match -> match.group(1))
          .collect(Collectors.toSet());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

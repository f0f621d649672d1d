package org.raftactors.journal;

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
import org.raftactors.cluster.internal.client.BackgroundRequest;
import org.raftactors.internal.actor.machine.Timeless;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.monitoring.JournalSample;
import org.raftactors.internal.support.monitoring.LastingProblems;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.ShellWord;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.pekko.Versions;
import org.raftactors.internal.support.process.Threads;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.state.internal.store.UnrecordedRows;

@ArchTag("long")
@AnalyzeClasses(
    packages = "org.raftactors.journal",
    importOptions = ImportOption.DoNotIncludeTests.class)
class JournalArchitectureTest {

  private static final String MODULE = "org.raftactors.journal";

  /**
   * The files of the public API, as the root pom lists them for the Javadoc. They are read late,
   * because Maven looks for tests in another working directory.
   */
  private static final class Api {
    static final Set<String> FILES = publicFiles();
  }

  @ArchTest
  static final ArchRule theModuleUsesOnlyPublicTypes =
      noClasses()
          .should()
          .dependOnClassesThat(
              describe("are internal to another module", JournalArchitectureTest::isInternal));

  @ArchTest
  static final ArchRule theModuleUsesOnlyPublicMembers =
      noClasses()
          .should()
          .accessTargetWhere(
              describe(
                  "the target is internal to another module",
                  access ->
                      isOfAnotherModule(access.getTargetOwner())
                          && access.getTarget().isAnnotatedWith(InternalApi.class)));

  /** The state machine must stay deterministic, so it sees only commands and rows. */
  @ArchTest
  static final ArchRule theStateMachineKnowsNeitherActorsNorThePlugins =
      noClasses()
          .that()
          .resideInAPackage(MODULE + ".internal.machine")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "org.apache.pekko.actor..",
              "org.apache.pekko.persistence..",
              MODULE + ".internal.connection",
              MODULE + ".internal.writing",
              MODULE + ".plugin");

  private static boolean isOfAnotherModule(JavaClass type) {
    String name = type.getBaseComponentType().getName();
    return name.startsWith("org.raftactors.") && !name.startsWith(MODULE + ".");
  }

  /**
   * A {@link StepBound}, {@link LogText}, {@link LastingProblems} and the check of {@link Versions}
   * give no access to a module. {@link UnrecordedRows} exists for the journal. The other types
   * report its figures, mark its own requests, place its keys and supply its threads.
   */
  private static boolean isInternal(JavaClass used) {
    JavaClass type = used.getBaseComponentType();
    String file = type.getName().replaceAll("\\$.*", "").replace('.', '/');
    String folder = type.getPackageName().replace('.', '/');
    return isOfAnotherModule(type)
        && !type.isEquivalentTo(UnrecordedRows.class)
        && !type.isEquivalentTo(BackgroundRequest.class)
        && !type.isEquivalentTo(JournalSample.class)
        && !type.isEquivalentTo(Monitor.class)
        && !type.isEquivalentTo(KeySpace.class)
        && !type.isEquivalentTo(OwnActors.class)
        && !type.isEquivalentTo(Threads.class)
        && !type.isEquivalentTo(StepBound.class)
        && !type.isEquivalentTo(LogText.class)
        && !type.isEquivalentTo(ShellWord.class)
        && !type.isEquivalentTo(Timeless.class)
        && !type.isEquivalentTo(Versions.class)
        && !type.getName().startsWith(LastingProblems.class.getName())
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

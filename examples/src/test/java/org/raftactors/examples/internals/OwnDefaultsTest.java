package org.raftactors.examples.internals;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The library takes its mailboxes and threads from {@code OwnActors}, and not from Pekko. */
@Tag("long")
class OwnDefaultsTest {

  /** Calls that select the application's mailbox, default dispatcher or blocking dispatcher. */
  private static final Pattern OF_APPLICATION =
      Pattern.compile(
          "org\\.apache\\.pekko\\.[\\w.]*("
              + String.join(
                  "|",
                  "typed.Props.empty\\(",
                  "DispatcherSelector.(defaultDispatcher|blocking|sameAsParent)\\(",
                  "(ActorContext|Adapter).spawn\\w*\\((?!.*Props)",
                  "ActorSystem.(executionContext|dispatcher|getDispatcher)\\(",
                  "typed.ActorSystem.eventStream\\(", // Its actor runs on the default dispatcher.
                  "stream.javadsl.\\w+.run\\w*\\(.*(ClassicActorSystemProvider|ActorSystem)\\)",
                  "Patterns.(after|retry)\\(.*ClassicActorSystemProvider")
              + ")");

  /** These run the application's own code or its operators' tools, or never run in production. */
  private static final Pattern EXEMPT =
      Pattern.compile(
          ".*\\.(testkit\\..*|internal\\.actor\\.LeaderWorkers|client\\.projection\\.Runner\\$Means"
              + "|http\\.AdminPort|journal\\.internal\\.(admin|moving)\\..*)");

  @Test
  void library_usesNoDefaultOfTheApplication() {
    var library =
        new ClassFileImporter()
            .withImportOption(location -> !location.contains("/target/test-"))
            .withImportOption(location -> !location.contains("-tests.jar"))
            .withImportOption(location -> !location.contains("org/raftactors/examples/"))
            .importPackages("org.raftactors");

    List<JavaAccess<?>> uses =
        library.stream()
            .flatMap(type -> type.getAccessesFromSelf().stream())
            .filter(access -> OF_APPLICATION.matcher(access.getTarget().getFullName()).lookingAt())
            .toList();

    assertThat(uses).as("the exempt uses are found").isNotEmpty();
    assertThat(uses)
        .filteredOn(access -> !EXEMPT.matcher(access.getOriginOwner().getName()).matches())
        .map(JavaAccess::getDescription)
        .as("use OwnActors")
        .isEmpty();
  }
}

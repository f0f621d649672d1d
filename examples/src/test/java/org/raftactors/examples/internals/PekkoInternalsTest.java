package org.raftactors.examples.internals;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Keeps the library's uses of Pekko's internals where a move to another Pekko finds them.
 *
 * <p>Internals are what Scala declares {@code private[pekko]}, what is marked {@code @InternalApi}
 * or {@code @InternalStableApi}, the packages {@code internal} and {@code impl}, subclasses of
 * {@code @DoNotInherit} types, and anything reached by reflection. The simulators in {@code
 * testkit.actors} and the test kit {@code cluster.testkit} are exempt, because they replace or
 * disturb parts of Pekko and never run in production.
 */
@Tag("long")
class PekkoInternalsTest {

  /** The package of each module that may use internals. */
  private static final Set<String> ALLOWED =
      Set.of(
          "org.raftactors.internal.support.pekko",
          "org.raftactors.persistence.rocksdb.internal.pekko",
          "org.raftactors.cluster.internal.support.pekko",
          "org.raftactors.journal.internal.pekko");

  /** These packages replace or disturb parts of Pekko, and never run in production. */
  private static final Set<String> TEST_KITS =
      Set.of("org.raftactors.testkit.internal.actors", "org.raftactors.cluster.testkit");

  private static final Set<String> INSIDE = new TreeSet<>();
  private static final Set<String> OUTSIDE = new TreeSet<>();

  @BeforeAll
  static void scan() {
    InternalUses uses = new InternalUses();
    ClassFileImporter library =
        new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("org/raftactors/examples/"))
            .withImportOption(location -> !location.contains("-tests.jar"));
    for (JavaClass type : library.importPackages("org.raftactors")) {
      String place = type.getPackageName();
      Set<String> found = ALLOWED.contains(place) || TEST_KITS.contains(place) ? INSIDE : OUTSIDE;
      uses.of(type).forEach(use -> found.add(type.getName() + " " + use));
    }
  }

  @Test
  void internals_areUsedOnlyInTheirPackages() {
    assertThat(OUTSIDE).as("use Pekko's API, or move the use to one of " + ALLOWED).isEmpty();
  }

  @Test
  void scan_findsEachKindOfUse() {
    for (String use :
        List.of(
            "names org.apache.pekko.actor.FunctionRef",
            "names org.apache.pekko.persistence.JournalProtocol$ReplayMessages",
            "names org.apache.pekko.stream.impl.io.TLSActor",
            "uses org.apache.pekko.actor.ExtendedActorSystem.isTerminating()",
            "overrides preparePersistentBatch",
            "reflects with privateLookupIn")) {
      assertThat(INSIDE).as(use).anyMatch(found -> found.endsWith(use));
    }
    assertThat(new InternalUses().of(new ClassFileImporter().importClass(Heir.class)))
        .contains("extends org.apache.pekko.actor.typed.Scheduler");
  }

  private interface Heir extends org.apache.pekko.actor.typed.Scheduler {}
}

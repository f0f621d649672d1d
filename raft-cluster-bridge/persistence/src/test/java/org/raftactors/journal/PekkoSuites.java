package org.raftactors.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.CapabilityFlag;
import org.apache.pekko.persistence.japi.journal.JavaJournalPerfSpec;
import org.apache.pekko.persistence.japi.snapshot.JavaSnapshotStoreSpec;
import org.junit.jupiter.api.DynamicTest;
import org.raftactors.journal.testing.JournalNodes;
import org.scalatest.Args;
import org.scalatest.Suite;
import org.scalatest.events.Event;
import org.scalatest.events.TestFailed;
import org.scalatest.events.TestSucceeded;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/** Runs Pekko's suites for plugins as JUnit tests, on a classic actor system that they share. */
final class PekkoSuites {

  /** What the suites would set if they made their actor systems themselves. */
  static final String SETTINGS =
      JournalNodes.CLASSIC
          + """
           = on
          pekko.test.single-expect-default = 90s
          pekko.persistence.publish-plugin-commands = on
          pekko.actor.serializers {
            tck = "org.apache.pekko.persistence.TestSerializer"
            perf = "org.apache.pekko.persistence.journal.JournalPerfSpec$CmdSerializer"
          }
          pekko.actor.serialization-bindings {
            "org.apache.pekko.persistence.TestPayload" = tck
            "org.apache.pekko.persistence.journal.JournalPerfSpec$Cmd" = perf
          }
          """;

  // Pekko's own sizes are 10,000 events and 10 iterations, which take minutes.
  private static final int EVENTS = Integer.getInteger("journal.perf.events", 100);
  private static final int ITERATIONS = Integer.getInteger("journal.perf.iterations", 2);

  private PekkoSuites() {}

  /** Gives the tests of JournalPerfSpec, which include all tests of JournalSpec. */
  static Stream<DynamicTest> ofJournal(ActorSystem shared, String prefix) {
    return testsOf(
        new JavaJournalPerfSpec(shared.settings().config()) {
          @Override
          public ActorSystem system() {
            return shared;
          }

          @Override
          public String pid() {
            return prefix + super.pid();
          }

          @Override
          public void afterAll() {} // The nodes go on.

          @Override
          public CapabilityFlag supportsRejectingNonSerializableObjects() {
            return CapabilityFlag.off();
          }

          @Override
          public CapabilityFlag supportsMetadata() {
            return CapabilityFlag.on();
          }

          @Override
          public int eventsCount() {
            return EVENTS;
          }

          @Override
          public int measurementIterations() {
            return ITERATIONS;
          }

          @Override
          public long awaitDurationMillis() {
            return JournalNodes.PATIENCE.toMillis();
          }
        },
        prefix);
  }

  /** Gives the tests of SnapshotStoreSpec. */
  static Stream<DynamicTest> ofSnapshotStore(ActorSystem shared, String prefix) {
    return testsOf(
        new JavaSnapshotStoreSpec(shared.settings().config()) {
          @Override
          public ActorSystem system() {
            return shared;
          }

          @Override
          public String pid() {
            return prefix + "snapshots " + super.pid();
          }

          @Override
          public void afterAll() {} // The nodes go on.

          @Override
          public CapabilityFlag supportsMetadata() {
            return CapabilityFlag.on();
          }

          @Override
          public int snapshotByteSizeLimit() {
            return 2 << 20;
          }
        },
        prefix);
  }

  // A capability that is off leaves a test that only says so.
  private static Stream<DynamicTest> testsOf(Suite suite, String prefix) {
    return CollectionConverters.asJava(suite.testNames()).stream()
        .filter(name -> !name.contains("supportsRejectingNonSerializableObjects"))
        .map(name -> DynamicTest.dynamicTest(prefix + name, () -> run(suite, name)));
  }

  private static void run(Suite suite, String name) throws Throwable {
    List<Event> events = new CopyOnWriteArrayList<>();
    Args args =
        new Args(
            events::add,
            Args.apply$default$2(),
            Args.apply$default$3(),
            Args.apply$default$4(),
            Args.apply$default$5(),
            Args.apply$default$6(),
            Args.apply$default$7(),
            false,
            Args.apply$default$9(),
            Args.apply$default$10());
    suite.run(Option.apply(name), args).waitUntilCompleted();
    for (Event event : events) {
      if (event instanceof TestFailed failed) {
        throw failed.throwable().get();
      }
    }
    assertThat(events).hasAtLeastOneElementOfType(TestSucceeded.class);
  }
}

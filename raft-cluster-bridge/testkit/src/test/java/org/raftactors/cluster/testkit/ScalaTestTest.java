package org.raftactors.cluster.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;
import org.scalactic.source.Position;
import org.scalatest.Tag;
import org.scalatest.funsuite.AnyFunSuite;
import org.scalatest.tools.Runner;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Lets ScalaTest run a suite. The suite is written in Java, so the build needs no Scala compiler.
 */
class ScalaTestTest {
  private static volatile String readAfterRestart = "";

  /** The suite, which ScalaTest's runner finds by its name. */
  @SuppressWarnings({"unchecked", "rawtypes"}) // the bridge methods of Scala's traits
  public static final class Suite extends AnyFunSuite {
    public Suite() {
      test(
          "a node keeps its data across a kill",
          CollectionConverters.asScala(List.<Tag>of()).toList(),
          () -> {
            try (TestCluster cluster = TestCluster.builder(Journal.APPLICATION).nodes(1).start()) {
              NodeId node = cluster.leaderOf("key");
              Journal.append(cluster, node, "a");
              cluster.kill(node);
              cluster.start(node);
              cluster.awaitReady();
              readAfterRestart = Journal.read(cluster, node);
              return succeed();
            }
          },
          new Position("ScalaTestTest.java", "", 1));
    }
  }

  @Test
  void suite_passes() {
    assertThat(Runner.run(new String[] {"-oW", "-s", Suite.class.getName()})).isTrue();
    assertThat(readAfterRestart).isEqualTo("a");
  }
}

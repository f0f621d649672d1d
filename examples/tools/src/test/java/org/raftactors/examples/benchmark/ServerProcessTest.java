package org.raftactors.examples.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerProcessTest {

  private static final String FIGURES = "{\"first_error\":\"The write has  timed out.\"}";

  /** A node that only says its figures. */
  public static final class Node {
    private Node() {}

    public static void main(String[] arguments) {
      System.out.println(Sayings.MARK + "done " + FIGURES);
    }
  }

  @Test
  void figures_arriveWhole_whenTheyContainSpaces(@TempDir Path folder) throws Exception {
    ServerProcess node =
        ServerProcess.java("node", folder.resolve("log"), List.of(), Node.class, List.of());
    try {
      assertThat(node.awaitText("done", 60)).isEqualTo(FIGURES);
    } finally {
      node.stop();
    }
  }
}

package org.raftactors.examples.benchmark;

import static org.raftactors.examples.benchmark.FeatureServer.MAIN;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.examples.benchmark.FeatureRow.Side;

/** The sides that split, merge, back up and restore. Four callers write during the first three. */
final class OperationSides {

  private static final int VALUE_BYTES = 16 << 10;
  private static final double MEBIBYTE = 1 << 20;
  private static final String FILLED = "filled values";

  private OperationSides() {}

  static Side backupPause() {
    FeatureRow.Turn turn =
        s -> {
          FeatureCluster cluster = NodeSides.opened(s, Rig.NODES, MAIN);
          Path file = s.root().resolve("all.backup");
          ObjectNode figures = cluster.nodes().askOne(0, List.of("backup", file));
          cluster.count(MAIN, figures);
          String remark =
              "The backup of %s MiB took %s ms."
                  .formatted(Files.size(file) >> 20, figures.path("ms"));
          Files.delete(file);
          return withSlowest(figures).put(FeatureRow.REMARK, remark);
        };
    return Side.of("backup of all", Rig.NODES, turn).warmedBy(withoutBackup().turn());
  }

  static Side withoutBackup() {
    return Side.of(
        "no backup",
        Rig.NODES,
        s ->
            withSlowest(
                NodeSides.opened(s, Rig.NODES, MAIN)
                    .loadFrom(0, NodeSides.timed(s, MAIN, "deposit", Operations.WRITERS, 1))));
  }

  private static ObjectNode withSlowest(ObjectNode figures) {
    return figures.put("slowest_ms", figures.path("max_us").asLong() / 1e3);
  }

  private static String slowest(JsonNode figures) {
    return FeatureLines.number(figures.path("max_us").asLong() / 1e3) + " ms";
  }

  private static int values(FeatureSystems s, int mebibytes) {
    return s.sized((mebibytes << 20) / VALUE_BYTES);
  }

  /** Returns a side whose cluster has grown to a size before each turn. */
  private static Side sized(String what, int mebibytes, FeatureRow.Turn turn) {
    FeatureRow.Turn afterFilling =
        s -> {
          int from = (Integer) s.notes(Rig.SIZED).getOrDefault(FILLED, 0);
          int to = values(s, mebibytes);
          if (from < to) {
            s.cluster(Rig.SIZED).loadFromAll(new Work(MAIN, "bytes", VALUE_BYTES, 24, 0, from, to));
            s.notes(Rig.SIZED).put(FILLED, to);
          }
          return turn.take(s);
        };
    // The warm-up only reads and overwrites, so that a small state stays small.
    Side side =
        Side.of(what + " of " + mebibytes + " MiB", Rig.SIZED, afterFilling)
            .warmedBy(
                s ->
                    s.cluster(Rig.SIZED)
                        .load(new Work(MAIN, "deposit", 0, 3, s.millis() / 2, 0, 1)));
    return mebibytes > 1 ? side.rarely() : side;
  }

  static Side splitAndMerge(int mebibytes) {
    return sized(
        "split and merge",
        mebibytes,
        s -> {
          StateNodes nodes = s.cluster(Rig.SIZED).nodes();
          JsonNode split = nodes.ask("split-or-merge");
          JsonNode merge = nodes.ask("split-or-merge");
          String remark =
              "The slowest write took %s in the split, and %s in the merge."
                  .formatted(slowest(split), slowest(merge));
          return Results.figures()
              .put("ms", split.path("ms").asLong())
              .put("merge_ms", merge.path("ms").asLong())
              .put(FeatureRow.REMARK, remark);
        });
  }

  static Side backup(int mebibytes) {
    return sized(
        "backup",
        mebibytes,
        s -> {
          JsonNode figures = backUp(s);
          double size = Files.size(file(s)) / MEBIBYTE;
          String remark =
              "%s MiB took %s ms, and the slowest write %s."
                  .formatted(FeatureLines.number(size), figures.path("ms"), slowest(figures));
          return Results.figures()
              .put("mib_s", 1e3 * size / figures.path("ms").asLong())
              .put(FeatureRow.REMARK, remark);
        });
  }

  /** It follows a backup in the first round, and copies the latest file. */
  static Side copy(int mebibytes) {
    return sized(
        "a synced copy",
        mebibytes,
        s -> {
          long began = System.nanoTime();
          try (InputStream in = Files.newInputStream(file(s))) {
            double size = Operations.store(in, s.root().resolve("copy")) / MEBIBYTE;
            return Results.figures().put("mib_s", size * 1e9 / (System.nanoTime() - began));
          }
        });
  }

  static Side restore(int mebibytes) {
    return sized("restore", mebibytes, s -> restore(s, values(s, mebibytes))).rarely();
  }

  private static ObjectNode restore(FeatureSystems s, int values) throws Exception {
    backUp(s);
    StateNodes nodes = s.newNodes();
    try {
      long began = System.nanoTime();
      nodes.prepare(FeatureServer.class, true, 3, 1, s.kind(FeatureServer.Kind.LEDGER));
      for (Path directory : nodes.dataDirectories()) {
        List<String> command =
            List.of("restore", "--from", file(s).toString(), "--data-dir", directory.toString());
        if (new AdminTool("raft-admin", "RAFT_NODES", "").run(command, System.err, System.err)
            != 0) {
          throw new IllegalStateException("raft-admin has not restored " + file(s));
        }
      }
      long restored = System.nanoTime();
      nodes.start();
      FeatureCluster cluster = new FeatureCluster(nodes, s.accounts());
      cluster.visit(MAIN, "audit", 0, 3, 3);
      long millis = (System.nanoTime() - began) / 1_000_000;
      cluster.loadFrom(0, new Work(MAIN, "list-bytes", values, 1, 0, 0, 1));
      String remark =
          "The three commands took %s ms of that.".formatted((restored - began) / 1_000_000);
      return Results.figures().put("ms", millis).put(FeatureRow.REMARK, remark);
    } finally {
      nodes.kill();
    }
  }

  /** A node never writes a backup over another file. */
  private static JsonNode backUp(FeatureSystems s) throws Exception {
    Files.deleteIfExists(file(s));
    return s.cluster(Rig.SIZED).nodes().ask("backup", file(s));
  }

  private static Path file(FeatureSystems s) {
    return s.root().resolve("sized.backup");
  }
}

package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.raftactors.PartitionId;
import org.raftactors.backup.BackupContents;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.internal.operations.backup.NodeBackup;
import org.raftactors.cluster.internal.support.storage.RestoreMark;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The commands, one method each. True if everything was done; else a line says what was not. */
final class Commands {

  /** Follows each step that prepares a new cluster with old state. */
  static final String CLUSTER_IS_HELD =
      "the new cluster runs no calls, projections, leader work, log archive or periodic backups"
          + " until you run resume";

  private final NodeClient client = new NodeClient();
  private final TextOutput output;

  Commands(TextOutput output) {
    this.output = output;
  }

  @Command(name = "status")
  static boolean showStatus(@Mixin Target target) throws InterruptedException {
    return new Commands(target.output()).status(target.nodes());
  }

  @Command(name = "snapshot")
  static boolean takeSnapshot(
      @Option(names = "--partition", paramLabel = "PARTITION", required = true)
          PartitionId partition,
      @Mixin Target target)
      throws InterruptedException {
    return new Commands(target.output()).snapshot(partition.value(), target.nodes());
  }

  @Command(name = "backup")
  static boolean makeBackup(
      @Option(names = "--out", paramLabel = "FILE", required = true) BackupPlace place,
      @Mixin WorkDirectory work,
      @Mixin Target target)
      throws IOException, InterruptedException {
    return new Commands(target.output()).backup(place, work.path(), target.nodes());
  }

  boolean status(List<String> nodes) throws InterruptedException {
    ObjectMapper json = new ObjectMapper();
    return atEach(
        nodes,
        node -> {
          try (NodeClient.Answer answer = client.get(node, "/raft/partitions")) {
            if (answer.status() != 200) {
              return refused(node, answer);
            }
            output.printPartitions(node, json.readTree(answer.body()));
            return true;
          }
        });
  }

  boolean snapshot(long partition, List<String> nodes) throws InterruptedException {
    List<String> without = new ArrayList<>();
    boolean done =
        atEach(
            nodes,
            node -> {
              try (NodeClient.Answer answer =
                  client.post(node, "/raft/snapshot?partition=" + partition)) {
                String message = answer.message();
                if (answer.status() == 404 && message.contains("no-replica")) {
                  without.add(node);
                } else if (answer.status() != 200) {
                  output.complain(node + ": " + answer.status() + " " + message);
                  return false;
                }
                output.say(node + ": " + message);
                return true;
              }
            });
    if (without.size() == nodes.size()) {
      output.complain("none of the nodes has a replica of partition " + partition);
    }
    return done && without.size() < nodes.size();
  }

  boolean backup(BackupPlace place, Path work, List<String> nodes)
      throws IOException, InterruptedException {
    for (String node : nodes) {
      try (NodeClient.Answer answer = client.get(node, "/raft/backup")) {
        if (answer.status() == 200) {
          BackupContents contents = place.write(answer.body(), work);
          output.say("backed up from " + node + " to " + place);
          output.print(contents);
          return true;
        }
        refused(node, answer);
      } catch (FileSystemException e) {
        throw e; // here, and so the same with any other node
      } catch (IOException e) {
        output.complain(node, e);
        if (NodeBackup.failsEverywhere(e)) {
          break;
        }
      }
    }
    output.complain("no node has given a whole backup; there is no file " + place);
    return false;
  }

  @Command(name = "restore")
  static boolean restore(
      @Option(names = "--from", paramLabel = "FILE", required = true) BackupPlace place,
      @Option(names = "--data-dir", paramLabel = "DIR", required = true) Path dataDir,
      @Mixin WorkDirectory work,
      @Mixin TextOutput output)
      throws IOException {
    BackupContents contents =
        RestoreMark.around(
            dataDir,
            output::complain,
            () -> place.read(work.path(), file -> Restore.restore(file, dataDir)));
    output.say("restored for the first start of the node that keeps its data in " + dataDir);
    output.say(
        "once this is done for every initial node, start them all, this time with"
            + " raft-actors.node.bootstrap = on");
    output.say("the cluster gets a new id, so first give its periodic backups a new location");
    output.say(CLUSTER_IS_HELD);
    output.print(contents);
    return true;
  }

  /** A step of a command that concerns every node. */
  private interface Step {
    boolean at(String node) throws IOException, InterruptedException;
  }

  private boolean atEach(List<String> nodes, Step step) throws InterruptedException {
    boolean done = true;
    for (String node : nodes) {
      try {
        done &= step.at(node);
      } catch (IOException e) {
        output.complain(node, e);
        done = false;
      }
    }
    return done;
  }

  private boolean refused(String node, NodeClient.Answer answer) throws IOException {
    output.complain(node + ": " + answer.status() + " " + answer.message());
    return false;
  }
}

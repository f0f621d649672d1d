package org.raftactors.admin.cli;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.PrintStream;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.raftactors.PartitionId;
import org.raftactors.backup.BackupContents;
import org.raftactors.internal.commands.backup.BackupLabel;
import org.raftactors.internal.support.monitoring.LogText;
import picocli.CommandLine.Command;

/** The results of commands as text for people, and problems as one line each. */
@Command // so that picocli passes it to a command as a mixin
final class TextOutput {

  private final String program;
  private final PrintStream out;
  private final PrintStream err;

  TextOutput(String program, PrintStream out, PrintStream err) {
    this.program = program;
    this.out = out;
    this.err = err;
  }

  /** Without UTF-8, Java would print different characters alike. The escapes are valid in JSON. */
  void say(String line) {
    out.println(
        isLossy()
            ? line.chars()
                .mapToObj(c -> (c > '~' ? "\\u%04x" : "%c").formatted(c))
                .collect(joining())
            : line);
  }

  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  boolean isLossy() {
    return out == System.out && !"UTF-8".equals(System.getProperty("native.encoding"));
  }

  /** Tells whether results still arrive: the reader of a pipe may have ended. */
  boolean isRead() {
    return !out.checkError();
  }

  void complain(String problem) {
    err.println(program + ": " + LogText.withoutSecrets(problem));
  }

  void complain(String node, IOException problem) {
    complain(node + ": " + reason(problem));
  }

  void print(BackupContents contents) {
    out.printf(
        "backup %s%n  of cluster %s, begun at %s, %s bytes%n",
        contents.label().id(),
        contents.label().clusterId(),
        contents.label().createdAt(),
        contents.label().sizeBytes());
    int level = contents.label().level();
    out.printf(
        "  format level %s, %s%n",
        level == 0 ? "below 5" : level,
        contents.label().isEven()
            ? "all partitions at one instant"
            : "uneven, so it may hold a credit without its debit");
    Map<PartitionId, String> holds = new HashMap<>();
    contents.layout().stream()
        .flatMap(layout -> layout.members().stream())
        .forEach(each -> holds.put(each.partition(), ", " + each.describe()));
    for (BackupContents.Part part : contents.parts()) {
      out.printf(
          "  partition %s up to index %s of term %s, %s bytes%s%n",
          part.partition().value(),
          part.position().index(),
          part.position().term(),
          part.sizeBytes(),
          holds.getOrDefault(part.partition(), ""));
    }
  }

  static ObjectNode json(BackupLabel label) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("id", label.id())
        .put("clusterId", label.clusterId())
        .put("createdAt", label.createdAt().toString())
        .put("partitions", label.partitions())
        .put("sizeBytes", label.sizeBytes())
        .put("level", label.level())
        .put("even", label.isEven());
  }

  /** Prints what {@code /raft/partitions} of a node has answered. */
  void printPartitions(String address, JsonNode report) {
    out.println(report.path("node").asText() + " at " + address);
    for (JsonNode partition : report.path("partitions")) {
      out.printf(
          "  partition %s: %-9s term %s, leader %s, commit %s, applied %s, last %s, voters %s%n",
          partition.path("id").asLong(),
          partition.path("role").asText(),
          partition.path("term").asLong(),
          partition.path("leader").asText("none"),
          partition.path("commitIndex").asLong(),
          partition.path("appliedIndex").asLong(),
          partition.path("lastIndex").asLong(),
          partition.path("voters"));
    }
  }

  static String reason(IOException e) {
    if (e instanceof ConnectException || e instanceof HttpConnectTimeoutException) {
      return "cannot be reached";
    }
    if (e instanceof NoSuchFileException missing && missing.getReason() == null) {
      Path directory = missing.getFile() == null ? null : Path.of(missing.getFile()).getParent();
      return e.getMessage()
          + ": there is no such file"
          + (directory != null && Files.notExists(directory)
              ? ", since there is no directory " + directory
              : "");
    }
    if (e instanceof AccessDeniedException) {
      return e.getMessage() + ": this user may not read or write it";
    }
    if (e instanceof FileSystemException && e.getMessage() != null) {
      return e.getMessage();
    }
    String message = e.getMessage();
    boolean plain = e.getClass().getName().startsWith("org.raftactors.");
    return plain && message != null ? message : e.toString();
  }
}

package org.raftactors.admin.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.raftactors.backup.BackupArchive;
import org.raftactors.backup.BackupName;
import org.raftactors.backup.BackupRefusedException;
import org.raftactors.backup.BackupStore;
import org.raftactors.backup.PeriodicBackups;

/** The command {@code archive}: backups into a directory, once or periodically, with retention. */
final class ArchiveCommand implements Subcommand {

  private static final int KEEP = 24;

  @Override
  public String name() {
    return "archive";
  }

  @Override
  public String usage() {
    return "archive --to DIR [--keep N] [--every TIME] [--work-dir DIR] [--nodes LIST]";
  }

  @Override
  public String help() {
    return """
    adds a backup to a directory, reads it back, and only then deletes all but the
    newest N (24). With --every, such as 15m, it goes on until it is stopped. Needs
    room for one backup in --work-dir, by default the folder for temporary files.
    """;
  }

  @Override
  public boolean run(List<String> arguments, Context context)
      throws IOException, InterruptedException {
    CommandLine line =
        new CommandLine(
            name(), arguments, Set.of("--to", "--keep", "--every", "--work-dir", "--nodes"));
    long keep = line.has("--keep") ? line.number("--keep") : KEEP;
    if (keep < 1 || keep > Integer.MAX_VALUE) {
      throw new BadArgumentException(
          "--keep is '" + keep + "', but must be from 1 to " + Integer.MAX_VALUE);
    }
    Path work =
        line.has("--work-dir")
            ? line.path("--work-dir")
            : Path.of(System.getProperty("java.io.tmpdir"));
    BackupArchive archive = new BackupArchive(store(line, "--to"), (int) keep, work);
    Attempts attempts = new Attempts(context.nodes().apply(line), context.output());
    if (!line.has("--every")) {
      return attempts.once(archive);
    }
    try (PeriodicBackups backups =
        PeriodicBackups.start(archive, attempts, line.duration("--every"), attempts)) {
      backups.awaitEnd();
    }
    context.output().complain("the backups have ended with an error");
    return false;
  }

  /** The archive that an argument names. */
  static BackupStore store(CommandLine line, String name) {
    if (line.text(name).contains("://")) {
      throw new BadArgumentException(
          "%s is '%s', but must be a directory: mount the bucket, or use a BackupStore in your service"
              .formatted(name, line.text(name)));
    }
    return BackupStore.inDirectory(line.path(name));
  }

  /** Asks one node for as long as it gives backups, and the next one after a failure. */
  private static final class Attempts implements BackupArchive.Source, PeriodicBackups.Listener {
    private final NodeClient client = new NodeClient();
    private final List<String> nodes;
    private final TextOutput output;
    private int current;

    Attempts(List<String> nodes, TextOutput output) {
      this.nodes = nodes;
      this.output = output;
    }

    boolean once(BackupArchive archive) throws IOException {
      for (int tried = 0; tried < nodes.size(); tried++) {
        try {
          added(archive.add(this));
          return true;
        } catch (FileSystemException e) {
          throw e; // here, and so the same with any other node
        } catch (IOException e) {
          failed(e);
        }
      }
      output.complain("no backup was added, and none was deleted");
      return false;
    }

    @Override
    public InputStream open() throws IOException {
      try {
        NodeClient.Answer answer = client.get(nodes.get(current), "/raft/backup");
        if (answer.status() == 200) {
          return answer.body();
        }
        try (answer) {
          throw new BackupRefusedException(answer.status() + " " + answer.message());
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted", e);
      }
    }

    @Override
    public void added(BackupName name) {
      output.say("archived " + name + " from " + nodes.get(current));
    }

    @Override
    public void failed(Exception cause) {
      output.complain(
          "no backup from "
              + nodes.get(current)
              + ": "
              + (cause instanceof IOException failure ? TextOutput.reason(failure) : cause));
      current = (current + 1) % nodes.size();
    }
  }
}

package org.raftactors.admin.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.raftactors.admin.internal.commandline.BadArgumentException;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.internal.operations.backup.NodeBackup;
import org.raftactors.cluster.internal.support.settings.Retention;
import org.raftactors.internal.commands.backup.BackupArchive;
import org.raftactors.internal.commands.backup.BackupName;
import org.raftactors.internal.commands.backup.BackupRefusedException;
import org.raftactors.internal.commands.backup.PeriodicBackups;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code archive}: backups into a store, once or periodically, with retention. */
final class ArchiveCommand {

  private ArchiveCommand() {}

  @Command(name = "archive")
  static boolean archive(
      @Option(names = "--to", paramLabel = "ARCHIVE", required = true) BackupStore store,
      @Option(names = "--keep", paramLabel = "N", defaultValue = "24") long keep,
      @Option(names = "--every", paramLabel = "TIME") Optional<Duration> every,
      @Mixin WorkDirectory work,
      @Mixin Target target)
      throws IOException, InterruptedException {
    if (keep < 1 || keep > Integer.MAX_VALUE) {
      throw new BadArgumentException(
          "--keep is '" + keep + "', but must be from 1 to " + Integer.MAX_VALUE);
    }
    if (every.isPresent() && Retention.losesBackups(keep, every.get())) {
      throw new BadArgumentException(
          "--keep and --every would delete each backup within an hour: raise one of them. The unit"
              + " m means minutes");
    }
    BackupArchive archive = new BackupArchive(store, (int) keep, work.path());
    Attempts attempts = new Attempts(target.nodes(), target.output());
    if (every.isEmpty()) {
      return attempts.once(archive);
    }
    try (PeriodicBackups backups =
        PeriodicBackups.start(archive, attempts, every.get(), attempts)) {
      backups.awaitEnd();
    }
    target.output().complain("the backups have ended with an error");
    return false;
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
          if (NodeBackup.failsEverywhere(e)) {
            break;
          }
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

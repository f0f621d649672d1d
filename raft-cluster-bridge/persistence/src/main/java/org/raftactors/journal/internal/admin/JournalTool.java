package org.raftactors.journal.internal.admin;

import com.typesafe.config.Config;
import java.io.PrintStream;
import java.util.List;
import java.util.function.Supplier;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.journal.internal.connection.Modes;
import org.raftactors.journal.internal.lease.LeaseMachine;

/**
 * The operators' tool with the commands of the journal.
 *
 * @param settings loads the application's configuration, which only some commands need
 * @param out gets the results
 * @param err gets problems and remarks
 */
public record JournalTool(Supplier<Config> settings, PrintStream out, PrintStream err) {

  private static final String NAME = "journal-admin";
  private static final String NODES = "RAFT_NODES";

  /** Runs one command, and gives the exit status. */
  public int run(List<String> arguments) throws InterruptedException {
    try (ReplayedJournal replayed = new ReplayedJournal()) {
      NamedApplication<?, ?, ?> journal = Modes.forReplay(replayed);
      return new AdminTool(NAME, NODES, System.getenv().getOrDefault(NODES, ""))
          .withApplications(journal.application(), List.of(journal, LeaseMachine.APPLICATION))
          .withCommand(new IdsCommand(this))
          .withCommand(new EventsCommand(this))
          .withCommand(new StateCommand(this))
          .withCommand(new RepairCommand(this))
          .withCommand(new DeleteSnapshotsCommand(this))
          .withCommand(new EraseCommand(this))
          .run(arguments, out, err);
    }
  }

  void remark(String line) {
    err.println(NAME + ": " + line);
  }
}

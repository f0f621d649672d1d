package org.raftactors.journal;

import com.typesafe.config.ConfigFactory;
import java.io.PrintStream;
import java.util.List;
import org.raftactors.journal.admin.JournalTool;

/**
 * The command line for operators of the replicated journal. It has all commands of the operators'
 * tool, and also {@code events} and {@code erase}. Run it with the class path, the configuration
 * and the environment of the application, and with {@code raft-cluster-admin}:
 *
 * <pre>{@code
 * java -cp 'lib/*' org.raftactors.journal.JournalAdmin events 'Cart|42'
 * }</pre>
 *
 * <p>The program never starts a node. For {@code events} and {@code erase}, it reaches the cluster
 * as a client without a replica. The other commands use the nodes' routes for operators.
 */
public final class JournalAdmin {

  private JournalAdmin() {}

  /**
   * Runs one command, and exits with 0 if it was carried out, with 2 if the command line is wrong,
   * and otherwise with 1.
   *
   * @param arguments see {@code --help}
   * @throws InterruptedException if the thread is interrupted
   */
  public static void main(String[] arguments) throws InterruptedException {
    PrintStream results = System.out;
    PrintStream problems = System.err;
    // The application's logging may write to stdout, where it would get among the results.
    System.setOut(problems);
    try {
      Class.forName("org.raftactors.admin.cli.AdminTool");
    } catch (ClassNotFoundException | NoClassDefFoundError missing) {
      problems.println(
          "journal-admin: the class path lacks org.raftactors:raft-cluster-admin or one of its"
              + " dependencies. Add that artifact to the application's dependencies");
      System.exit(1);
    }
    System.exit(new JournalTool(ConfigFactory::load, results, problems).run(List.of(arguments)));
  }
}

package org.raftactors.journal;

import com.typesafe.config.ConfigFactory;
import java.io.PrintStream;
import java.util.List;
import org.raftactors.journal.internal.admin.JournalTool;

/**
 * The command line for operators of the replicated journal. It has all commands of the operators'
 * tool, and also the commands for entities: {@code ids}, {@code events}, {@code state}, {@code
 * repair}, {@code delete-snapshots} and {@code erase}. Run it with the class path, the
 * configuration and the environment of the application, and with {@code raft-cluster-admin}:
 *
 * <pre>{@code
 * java -cp 'lib/*' org.raftactors.journal.JournalAdmin events 'Cart|42'
 * }</pre>
 *
 * <p>The program never starts a node. For the commands for entities, it reaches the cluster as a
 * client without a replica. The other commands use the nodes' routes for operators.
 *
 * <p>Those other commands do not read the configuration. Give them the servers for operators in
 * {@code --nodes} or {@code RAFT_NODES}, as in {@code http://127.0.0.1:8558}.
 *
 * <p>The commands for entities work in every mode of the journal, and use the member's certificate.
 * They take the name of the actor system from {@code --system}, the variable {@code RAFT_SYSTEM} or
 * {@code pekko.cluster.seed-nodes}. The nodes must be able to connect to the program. So on another
 * machine, set {@code -Dpekko.remote.artery.canonical.hostname}, and choose a port with {@code
 * --port} if a firewall needs that. The events go to stdout, and the log goes to stderr.
 *
 * <p>{@code events} reads each event with its own serializer, and then writes it with the
 * application's settings for {@code jackson-json}. A protobuf message shows its fields, and an
 * object that Jackson cannot write shows its {@code toString}. The field {@code event} is what the
 * journal stores. If an event adapter of the configuration changes it, the field {@code adapted}
 * lists the results. An event that cannot be read has the fields {@code error} and {@code base64}
 * instead, and the command then ends with status 1, as it does for an unknown id.
 *
 * <p>{@code state} shows snapshots and durable states in the same way. {@code repair} keeps an
 * event's number, time, tags, offset and metadata, so a projection that has passed the event does
 * not get it again. Snapshots and running instances keep the effect of the old event. A repaired
 * durable state gets the next revision, which fences a running instance. The old bytes stay in
 * backups and in the log archive, so a restore of an earlier point undoes the repair.
 *
 * <p>{@code erase} fails for an unknown id. It skips one sequence number and one revision, so a
 * running instance fails at its next write, and cannot save a snapshot. The id stays among the
 * persistence ids. A query that was already running can still emit erased events that it had not
 * reached. If an event or a deletion of the entity is to erase your read models, let the
 * projections handle it first.
 *
 * <p>To replay the log archive, the program keeps rows in {@code java.io.tmpdir}, which needs room
 * for the largest partition. It cannot replay a cluster in the mode {@code beside}, which needs
 * {@link RaftPersistence#applicationsForReplay}.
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

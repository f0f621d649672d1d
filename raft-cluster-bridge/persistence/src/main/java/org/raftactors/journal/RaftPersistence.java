package org.raftactors.journal;

import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.journal.connection.JournalSettings;
import org.raftactors.journal.connection.Modes;
import org.raftactors.journal.lease.LeaseMachine;
import org.raftactors.journal.machine.JournalMachine;
import org.raftactors.state.StateStore;

/**
 * The replicated journal of an actor system. An application that includes {@code
 * raft-persistence.conf} needs this class only if it runs a state machine of its own on the same
 * nodes, which is the mode {@code beside}.
 */
public final class RaftPersistence {

  /** The plugin id of the journal. */
  public static final String JOURNAL = JournalSettings.PATH + ".journal";

  /** The plugin id of the snapshot store. */
  public static final String SNAPSHOT_STORE = JournalSettings.PATH + ".snapshot";

  /** The plugin id of the durable state store. */
  public static final String STATE_STORE = JournalSettings.PATH + ".state";

  /** The plugin id of the read journal. */
  public static final String READ_JOURNAL = JournalSettings.PATH + ".query";

  private RaftPersistence() {}

  /**
   * Gives the journal as a named application, which every node passes to {@code RaftNode.start}.
   *
   * @param system the actor system of the node
   * @return the application
   * @throws IllegalStateException if the mode is not {@code beside}
   */
  public static NamedApplication<?, ?, ?> application(ActorSystem<?> system) {
    JournalSettings settings = JournalSettings.read(system.settings().config());
    if (settings.isClient() || !settings.isNamed()) {
      String mode = JournalSettings.PATH + ".mode";
      throw new IllegalStateException(
          "%s is %s, but must be beside if the application starts the node with the journal"
              .formatted(mode, system.settings().config().getString(mode)));
    }
    return Modes.named(system, settings);
  }

  /**
   * Gives the journal and the leases as named applications for {@code AdminTool.withApplications}.
   * In the mode {@code beside}, a program needs them and the main application to restore the log
   * archive.
   *
   * @param temporary a store that {@link StateStore#temporary} has made
   * @return the applications, which cannot be used to start a node
   */
  public static List<NamedApplication<?, ?, ?>> applicationsForReplay(StateStore temporary) {
    return List.of(
        Modes.forReplay(temporary.factory(new JournalMachine())), LeaseMachine.APPLICATION);
  }
}

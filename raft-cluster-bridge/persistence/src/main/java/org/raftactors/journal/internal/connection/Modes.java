package org.raftactors.journal.internal.connection;

import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.StateMachineFactory;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.journal.internal.lease.LeaseMachine;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.JournalMachine;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.state.internal.store.UnrecordedRows;

/** Finds the way to the journal in each mode. */
public final class Modes {

  private static final String NAME = "pekko-journal";
  private static final String PREFIX_OF_PARTITIONS = "raft-actors.app/" + NAME + "/";

  private Modes() {}

  /** Gives the journal as a named application of this node. */
  public static NamedApplication<Command, Query, Answer> named(
      ActorSystem<?> system, JournalSettings settings) {
    var named = NamedApplication.of(NAME, settings.partitions(), application(system));
    Sweepers.of(system)
        .start(
            () -> beside(system, named),
            (name, work) -> RaftNode.get(system).leaders().run(name, named, work));
    return named;
  }

  /**
   * Gives the journal with a factory for replays. A replay takes the partitions from its archive.
   */
  public static NamedApplication<Command, Query, Answer> forReplay(
      StateMachineFactory<Command, Query, Answer> factory) {
    return NamedApplication.of(NAME, 1, RaftApplication.of(JournalMachine.CODECS, factory));
  }

  private static JournalCluster beside(
      ActorSystem<?> system, NamedApplication<Command, Query, Answer> named) {
    RaftNode node = RaftNode.get(system);
    return new ClientOfCluster(
        node.client(named),
        () -> node.cluster().partitions().list(named),
        true,
        JournalSetup.of(system));
  }

  static JournalCluster connect(ActorSystem<?> system, JournalSettings settings) {
    JournalSetup setup = JournalSetup.of(system);
    if (settings.isClient()) {
      return remote(RaftRemote.get(system), settings, setup);
    }
    return JournalSettings.mistakeOfClient(system.settings().config())
        .<JournalCluster>map(NoNode::new)
        .or(() -> TestPlugins.insteadOfARefusedNode(system.settings().config()))
        .orElseGet(() -> local(system, settings, setup));
  }

  private static JournalCluster local(
      ActorSystem<?> system, JournalSettings settings, JournalSetup setup) {
    RaftNode node = RaftNode.get(system);
    if (settings.isNamed()) {
      return beside(system, named(system, settings));
    }
    var application = application(system);
    Supplier<JournalCluster> journal =
        () ->
            new ClientOfCluster(
                node.client(application), () -> node.cluster().partitions().list(), false, setup);
    Sweepers.of(system).start(journal, (name, work) -> node.leaders().run(name, work));
    // The node logs a failure of its start, and ends the actor system. So actors are spawned
    // before.
    var unused =
        node.start(application, List.of(LeaseMachine.APPLICATION))
            .thenRun(() -> SecondJournals.watch(system, node));
    return journal.get();
  }

  private static RaftApplication<Command, Query, Answer> application(ActorSystem<?> system) {
    Leftovers.refuseNewJournal(system.settings().config());
    return RaftApplication.of(
        JournalMachine.CODECS, UnrecordedRows.factory(system, Sweepers.of(system).machine()));
  }

  private static JournalCluster remote(
      RaftRemote remote, JournalSettings settings, JournalSetup setup) {
    if (!settings.isNamed()) {
      return new ClientOfCluster(
          remote.mainClient(JournalMachine.CODECS), remote::knownPartitions, false, setup);
    }
    RaftApplication<Command, Query, Answer> withoutReplicas =
        RaftApplication.of(
            JournalMachine.CODECS,
            partition -> {
              throw new IllegalStateException("a process in the mode client holds no replica");
            });
    var named = NamedApplication.of(NAME, settings.partitions(), withoutReplicas);
    return new ClientOfCluster(
        remote.client(named), () -> ofNamedJournal(remote.knownPartitions()), true, setup);
  }

  private static List<ClusterPartition> ofNamedJournal(List<ClusterPartition> all) {
    return all.stream()
        .filter(Modes::isOfNamedJournal)
        .sorted(Comparator.comparingInt(Modes::indexOf))
        .toList();
  }

  static boolean isOfNamedJournal(ClusterPartition partition) {
    return partition.name().orElse("").startsWith(PREFIX_OF_PARTITIONS);
  }

  private static int indexOf(ClusterPartition partition) {
    String rest = partition.name().orElseThrow().substring(PREFIX_OF_PARTITIONS.length());
    return Integer.parseInt(rest.substring(0, rest.indexOf('/')));
  }
}

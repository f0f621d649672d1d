package org.raftactors.testkit.simulation.plan;

import java.util.ArrayList;
import java.util.List;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.CoreSettings;
import org.raftactors.internal.core.membership.Configuration;

/**
 * The shape of one schedule. Durations are virtual nanoseconds, chances are in thousandths.
 *
 * @param voters from 1
 * @param learners from 0
 * @param settings of all cores
 * @param length duration of faults and operations
 * @param network behaviour of the links
 * @param disk behaviour of the disks
 * @param host behaviour of the processes and their clocks
 * @param load behaviour of the clients
 * @param snapshots when they are taken, and what becomes of them
 */
public record Parameters(
    int voters,
    int learners,
    CoreSettings settings,
    long length,
    Network network,
    Disk disk,
    Host host,
    Load load,
    Snapshots snapshots) {

  /**
   * Behaviour of the links.
   *
   * @param delayMin the least that a message takes
   * @param delaySpan spread of the delay above that, doubled for half of the messages, and so on
   * @param tail maximum number of these doublings
   * @param drop chance that a message is lost
   * @param duplicate chance that it comes twice
   * @param duplicateSpan spread of the additional delay of the second one
   * @param ordered true if a link keeps the order
   * @param straggle chance that a message comes as late as a second one may
   * @param answersStraggle true if only answers do so
   * @param faultyLinks chance that a link loses, duplicates and delays like that at all
   */
  public record Network(
      long delayMin,
      long delaySpan,
      int tail,
      int drop,
      int duplicate,
      long duplicateSpan,
      boolean ordered,
      int straggle,
      boolean answersStraggle,
      int faultyLinks) {}

  /**
   * Behaviour of the disks.
   *
   * @param delayMin the least that a write takes
   * @param delaySpan spread of the delay above that
   * @param tail maximum number of times that the spread doubles, each with half of the probability
   * @param landed chance that the write in flight is found after a crash
   * @param fetchSpan maximum time for reading entries back
   * @param fetchFailure chance that it fails
   * @param fetchOverwritten chance that it finds what was overwritten since, where there is such
   * @param snapshotEvery bytes after which the state of the log is saved, so that a restart finds
   *     the entries before on disk only; 0 for after every event
   */
  public record Disk(
      long delayMin,
      long delaySpan,
      int tail,
      int landed,
      long fetchSpan,
      int fetchFailure,
      int fetchOverwritten,
      long snapshotEvery) {}

  /**
   * Behaviour of the processes.
   *
   * @param mailboxSpan maximum time that a message to oneself waits in the mailbox
   * @param timerSpan maximum delay of a timer
   * @param applySpan maximum time that the state machine takes for a batch
   * @param skew millionths by which a clock may be too fast or too slow
   * @param restartSpan maximum duration of a start
   * @param keepEvery entries after which the state machine makes its own state durable, 0 for never
   */
  public record Host(
      long mailboxSpan,
      long timerSpan,
      long applySpan,
      int skew,
      long restartSpan,
      int keepEvery) {}

  /**
   * Behaviour of the clients.
   *
   * @param clients number of clients
   * @param keys number of registers
   * @param interval between two operations of a client, at least
   * @param deadline after which a client gives an operation up
   * @param padding the most bytes that a command has more than it needs
   * @param lost chance that a request or an answer is lost
   * @param retries true if rejected requests are tried again
   */
  public record Load(
      int clients,
      int keys,
      long interval,
      long deadline,
      int padding,
      int lost,
      boolean retries) {}

  /**
   * When snapshots are taken, and what becomes of them.
   *
   * @param every applied entries after which one is taken, 0 for never
   * @param kept number of files that are kept
   * @param tailEntries of the log that are kept behind a snapshot
   * @param followersEntries of the log that are kept at most while a follower needs them
   * @param cheaperEntries number of missing entries beyond which a follower is sent the snapshot,
   *     -1 for never
   * @param saveSpan maximum time for saving, receiving or installing one on disk
   * @param transferSpan maximum time that it is on its way
   * @param failure chance that saving or sending fails
   * @param again chance that one is received twice
   * @param lost chance that a start does not find a file, or not what it was
   * @param crashes chance that a replica crashes in a step of saving, receiving or installing one
   */
  public record Snapshots(
      int every,
      int kept,
      int tailEntries,
      int followersEntries,
      int cheaperEntries,
      long saveSpan,
      long transferSpan,
      int failure,
      int again,
      int lost,
      int crashes) {}

  /** {@return number of replicas} */
  public int replicas() {
    return voters + learners;
  }

  /** {@return the members, numbered from 1, the learners last} */
  public Configuration configuration() {
    List<ReplicaId> voterIds = new ArrayList<>();
    List<ReplicaId> learnerIds = new ArrayList<>();
    for (int i = 1; i <= replicas(); i++) {
      (i <= voters ? voterIds : learnerIds).add(new ReplicaId(i));
    }
    return new Configuration(voterIds, learnerIds);
  }

  /**
   * The same with other members.
   *
   * @param newVoters from 1
   * @param newLearners from 0
   * @return smaller parameters
   */
  public Parameters withMembers(int newVoters, int newLearners) {
    return new Parameters(
        newVoters, newLearners, settings, length, network, disk, host, load, snapshots);
  }

  /**
   * The same with a shorter first phase.
   *
   * @param newLength duration of faults and operations
   * @return shorter parameters
   */
  public Parameters withLength(long newLength) {
    return new Parameters(
        voters, learners, settings, newLength, network, disk, host, load, snapshots);
  }

  Parameters withSettings(CoreSettings newSettings) {
    return new Parameters(
        voters, learners, newSettings, length, network, disk, host, load, snapshots);
  }
}

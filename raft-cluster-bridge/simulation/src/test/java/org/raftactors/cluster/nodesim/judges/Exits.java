package org.raftactors.cluster.nodesim.judges;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.nodesim.judges.Majorities.View;
import org.raftactors.cluster.nodesim.machine.DiskLogs;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;

/** Judges that a node ends, and a replica crashes, only for a cause in the schedule. */
public final class Exits {

  private static final int REFUSED_CODE = 78;

  private final Site site;

  /** Watches the machines that are added to a site from now on. */
  public Exits(Site site) {
    this.site = site;
    site.onNewMachine(
        machine -> {
          machine.onExit(this::exited);
          machine.onReplicaCrash(cause -> crashed(machine, cause));
        });
  }

  private void exited(Machine.Exit exit) {
    if (exit.requested() || !site.machines().contains(exit.machine())) {
      return; // The nodes of other clusters have their own judges.
    }
    site.world().count("exit with " + exit.code());
    if (exit.code() == Machine.RESTART_CODE && exit.reason().contains("another Pekko cluster")) {
      checkMajorityRemains(exit);
    } else if (isAfterAResolversVerdict(exit)) {
      site.world().count("exit of a guest that the resolver has downed");
    } else if (exit.code() == Machine.RESTART_CODE && isOnTheSmallerSide(exit)) {
      site.world().count("exit of a guest whose resolver has downed most nodes");
    } else if (exit.reason().equals("ClusterDowningReason")
        && site.marks(exit.machine()).contains(Mark.DISMISSED)) {
      // The others down an unreachable node that has left. Its supervisor restarts it after code
      // 75, and the next process learns that the node has left.
      site.world().count("exit of a dismissed node that was downed");
    } else if (site.marks(exit.machine()).contains(Mark.LOST_DISK) && exit.code() == REFUSED_CODE) {
      site.world().count("refusal of a lost disk"); // disks.md, "Lost and restored disks"
    } else if (site.marks(exit.machine()).contains(Mark.JOINER)
        && exit.reason().contains("within raft-actors.node.join-timeout")) {
      exit.machine().restartAfterExit(); // Members judges whether the join had to succeed.
    } else if (hasLeft(exit)) {
      site.marks(exit.machine()).add(Mark.GONE);
    } else if (isRefusedReplacement(exit)) {
      site.marks(exit.machine()).addAll(List.of(Mark.GONE, Mark.REFUSED_JOINER));
    } else if (site.marks(exit.machine()).contains(Mark.STALLED) && isAboutTheStore(exit)) {
      exit.machine().restartAfterExit(); // as an operator does who has looked after the disk
    } else if (isForARecordWithoutRoom(exit)) {
      site.world().count("exit for a record without room");
    } else {
      site.world().fail("exits", exit + " has no cause in the schedule");
    }
  }

  /** embedding.md: a guest that the application's resolver downs ends with code 75. */
  public static boolean isAfterAResolversVerdict(Machine.Exit exit) {
    return exit.code() == Machine.RESTART_CODE
        && exit.reason().equals("ClusterDowningReason after the resolver's verdict");
  }

  /**
   * {@code DiskVerdict}, last stage: the disk has filled up in the middle of a start. A node that
   * has started must survive a full disk, and writes its record again only when it leaves.
   */
  private boolean isForARecordWithoutRoom(Machine.Exit exit) {
    return site.marks(exit.machine()).contains(Mark.RAN_OUT_OF_SPACE)
        && (!exit.started() || site.marks(exit.machine()).contains(Mark.DISMISSED))
        && exit.code() == Machine.RESTART_CODE
        && exit.reason().contains("could not be read or written");
  }

  /**
   * embedding.md: a guest also ends if half of the nodes that hold voters were downed in its Pekko
   * cluster. One voter may be on a node that is leaving, which does not count.
   */
  private boolean isOnTheSmallerSide(Machine.Exit exit) {
    int leaving = site.anyHas(Mark.DISMISSED) ? 1 : 0;
    Stream<String> unheard =
        exit.downed().byJoins().stream().filter(host -> !hasHeardTheSuccessor(exit, host));
    long lost = Stream.concat(exit.downed().byResolvers().stream(), unheard).distinct().count();
    return exit.reason().equals("ClusterDowningReason")
        && 2 * lost >= Math.max(1, site.fewestVoters() - leaving);
  }

  /** Tells whether a node has run at a host, and could be heard, for longer than split-grace. */
  private boolean hasHeardTheSuccessor(Machine.Exit exit, String host) {
    long since = site.world().now() - Duration.ofSeconds(20).toNanos();
    return site.serving().stream()
        .filter(each -> each.host().equals(host) && each.process().wasStartedAt(since))
        .anyMatch(each -> site.network().wasSoundSince(since, each.name(), exit.machine().name()));
  }

  /** scaling.md: a node that has left stops with code 78. */
  private boolean hasLeft(Machine.Exit exit) {
    return site.marks(exit.machine()).contains(Mark.DISMISSED)
        && exit.reason().matches("(?s).* has left (the )?cluster .*for good.*");
  }

  /** scaling.md: a node stops with code 78 if it is to replace a node that has yet to join. */
  private boolean isRefusedReplacement(Machine.Exit exit) {
    Object replaced = exit.machine().settings().get("raft-actors.node.replaces");
    return exit.reason().contains("there is no such node")
        && site.machines().stream()
            .anyMatch(
                each -> each.nodeId().equals(replaced) && site.marks(each).contains(Mark.JOINER));
  }

  private static boolean isAboutTheStore(Machine.Exit exit) {
    return exit.reason().contains("store") || exit.reason().contains("record");
  }

  /**
   * Two Pekko clusters may form under faults. Their repair must leave a majority of nodes, unless
   * the exiting node is the only one that restarts, and no partition counts its vote.
   */
  private void checkMajorityRemains(Machine.Exit exit) {
    long restarting =
        site.machines().stream()
            .filter(each -> each.isWanted() && (each.process() == null || each == exit.machine()))
            .count();
    if (2 * restarting >= site.machines().size()
        && (restarting > 1 || mayHaveAVote(exit.machine()))) {
      site.world().fail("exits", exit + " leaves no majority: " + restarting + " nodes restart");
    }
  }

  /** The logs on the disks decide, including that of the system partition. */
  private boolean mayHaveAVote(Machine machine) {
    View view = View.newest(site).orElse(null);
    return view == null
        || view.allPartitions().stream()
            .map(partition -> site.logs().of(view.cluster(), partition))
            .anyMatch(logs -> logs.configurations().isEmpty() || isVoterIn(logs, machine));
  }

  private static boolean isVoterIn(DiskLogs.Partition logs, Machine machine) {
    return logs.configurations().stream()
        .flatMap(each -> Stream.of(each.voters(), each.outgoing()))
        .anyMatch(voters -> logs.machinesOf(voters).contains(machine));
  }

  private void crashed(Machine machine, @Nullable Throwable cause) {
    if (cause != null && cause.getClass().getSimpleName().equals("ReplicaRemoved")) {
      return; // This is the orderly end of a replica that has left its partition.
    }
    site.world().count("crash of a replica");
    List<Throwable> causes = Stream.iterate(cause, Objects::nonNull, Throwable::getCause).toList();
    if (site.marks(machine).contains(Mark.LOST_REPLICA)
        && causes.stream()
            .anyMatch(
                each -> each.toString().matches("(?s).*it is empty, but (node|the store) .*"))) {
      return; // scaling.md: a damaged replica is replaced. It must not start with an empty journal.
    }
    if (site.marks(machine).contains(Mark.CLOCK_JUMPED)
        && machine.process().state().standstill().count() > 0
        && causes.stream().anyMatch(each -> each.getClass().getName().endsWith("StorageStalled"))) {
      return; // RaftNode.start: a write waits for the answers of the other nodes.
    }
    if (Applications.explain(site, machine, causes)) {
      return; // without-recording.md, "State on the heap" and "Comparing what replicas write"
    }
    if (machine.state().explains(causes)) {
      return; // disks.md: a failure of the state store restarts all its replicas.
    }
    if (causes.stream().anyMatch(each -> each.getClass().getName().contains(".invariant."))
        || !(site.marks(machine).contains(Mark.STALLED) || isForLackOfSpace(machine, causes))) {
      site.world().fail("exits", "a replica on " + machine + " crashed without a cause: " + cause);
    }
  }

  /** The comment of {@code DiskVerdict} says what a node does as its disk fills. */
  private boolean isForLackOfSpace(Machine machine, List<Throwable> causes) {
    if (site.marks(machine).contains(Mark.RAN_OUT_OF_SPACE)) {
      return causes.stream()
          .anyMatch(each -> each instanceof RocksDbStoreException || each instanceof IOException);
    }
    return machine.room().mayRefuseAcceptedCommands()
        && causes.stream()
            .anyMatch(
                each ->
                    each instanceof RocksDbStoreException refusal
                        && refusal.reason() == RocksDbStoreException.Reason.NO_SPACE);
  }
}

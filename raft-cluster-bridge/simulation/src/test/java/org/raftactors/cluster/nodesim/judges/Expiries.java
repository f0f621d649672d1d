package org.raftactors.cluster.nodesim.judges;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.raftactors.ProposalResult;
import org.raftactors.Token;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.judges.Majorities.View;
import org.raftactors.cluster.nodesim.machine.DiskLogs;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.schedule.Site;

/**
 * Judges that a ticket which nobody decides expires without the help of a client. A ticket expires
 * with the next entry after its time to live, so the leader must append such an entry by itself.
 */
public final class Expiries {

  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(1);

  /** The wait takes ten virtual seconds, so only one of so many calms has it. */
  private static final int CALMS = 8;

  private final Site site;

  public Expiries(Site site) {
    this.site = site;
  }

  /** Judges a random key in some of the calms. */
  public void demandSometimes(int round) {
    RandomGenerator random = site.world().random("expiry " + round);
    if (random.nextInt(CALMS) == 0) {
      demand(Clients.KEYS.get(random.nextInt(Clients.KEYS.size())));
    }
  }

  public void demand(String key) {
    Machine machine = ableToServe(key).stream().findFirst().orElse(null);
    if (machine == null) {
      return;
    }
    NodeProcess at = machine.process();
    var prepared =
        CompletableFuture.supplyAsync(
                () -> at.client(key).prepare(key, key + " expires", TIME_TO_LIVE), at.process())
            .thenCompose(stage -> stage);
    if (site.world().runUntil(prepared::isDone, Duration.ofSeconds(5))
        && prepared.join() instanceof ProposalResult.Committed<?> committed) {
      Token token = committed.token();
      DiskLogs.Partition logs = site.logs().of(at.clusterId(), token.partition());
      site.world().count("expiry of a ticket demanded");
      if (!Convergence.comesTrue(
          site.world(),
          () -> hasEntryAfter(logs, token) || ableToServe(key).isEmpty(),
          Progress.PATIENCE)) {
        Standstill.fail(
            site, "progress", "no entry follows " + token + ", so its ticket does not expire");
      }
    }
  }

  private static boolean hasEntryAfter(DiskLogs.Partition logs, Token token) {
    return logs.logs().values().stream()
        .anyMatch(log -> log.isDeleted() || log.lastIndex() > token.index());
  }

  private List<Machine> ableToServe(String key) {
    View view = View.newest(site).orElse(View.NONE);
    ClusterPartition owner = view.ownerOf(key).orElse(null);
    return owner == null
        ? List.of()
        : new Majorities(site, view)
            .ableToServe(owner).stream().filter(site.serving()::contains).toList();
  }
}

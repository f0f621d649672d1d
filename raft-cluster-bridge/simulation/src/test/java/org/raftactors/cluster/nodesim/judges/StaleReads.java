package org.raftactors.cluster.nodesim.judges;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.raftactors.ReadLevel;
import org.raftactors.Token;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.network.Endpoint;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;
import org.raftactors.internal.core.message.AppendRequest;
import org.raftactors.internal.core.message.Heartbeat;
import org.raftactors.internal.core.message.SleepRequest;
import org.raftactors.internal.support.codec.PeerMessage;

/**
 * Judges that a stale read has each write that was applied more than its bound before the read
 * began. As ReadLevel says, a follower cannot tell that its leader's message is late, or that this
 * leader has been replaced. The judge therefore follows the messages of all leaders, and excuses a
 * read only if a replica of its partition has recently handled such a message.
 */
public final class StaleReads {

  public static final String JUDGE = "stale reads";

  /** Covers the tasks between the network and a replica. */
  private static final long SLACK = 50_000_000;

  /** Covers the slowest clock that a schedule has. */
  private static final double DRIFT = 1.05;

  /** A message of a leader that has reached a process. */
  private record Heard(long group, long term, long sentAt, SimulatedProcess by, long at) {}

  private final Site site;
  private final World world;
  private final List<Machine> machines = new ArrayList<>();
  private final List<Heard> heard = new ArrayList<>();

  private StaleReads(Site site) {
    this.site = site;
    this.world = site.world();
    site.onNewMachine(machines::add);
    site.network().watch(this::follow);
  }

  /** Returns the judge of all clusters of a site. The first call must precede all machines. */
  public static StaleReads of(Site site) {
    if (site.part(StaleReads.class) == null) {
      site.addPart(StaleReads.class, new StaleReads(site));
    }
    return site.part(StaleReads.class);
  }

  private Consumer<Endpoint> follow(Object message, Consumer<Endpoint> delivery) {
    if (!(message instanceof PeerMessage peer) || !isOfALeader(peer)) {
      return delivery;
    }
    long sentAt = world.now();
    return delivery.andThen(
        to ->
            heard.add(
                new Heard(peer.group(), peer.message().term(), sentAt, to.process(), world.now())));
  }

  private static boolean isOfALeader(PeerMessage peer) {
    return peer.message() instanceof Heartbeat
        || peer.message() instanceof AppendRequest
        || peer.message() instanceof SleepRequest;
  }

  /** One read, which begins when this object is made. Other read levels pass unjudged. */
  public final class Read {
    private final Chronicle chronicle;
    private final Caller at;
    private final ReadLevel level;
    private final long beganAt = world.now();

    private Read(Chronicle chronicle, Caller at, ReadLevel level) {
      this.chronicle = chronicle;
      this.at = at;
      this.level = level;
    }

    /** Judges the value that the answer has for a key. */
    public void answered(Token token, String key, String value) {
      String newest = chronicle.value(key);
      if (!(level instanceof ReadLevel.Stale stale)
          || stale.token().isPresent()
          || newest.length() <= value.length()) {
        return;
      }
      world.count("stale read lacks a write");
      String entry = newest.substring(value.length(), newest.indexOf(' ', value.length()));
      Chronicle.Application missing = chronicle.applicationOf(entry);
      long bound = (long) (stale.maxLag().toNanos() * DRIFT) + SLACK;
      if (beganAt - missing.at() <= bound) {
        return;
      } else if (isMisled(PeerMessage.group(clusterId(), token.partition()), missing, bound)) {
        world.count("excused: stale read after a late or outdated message");
      } else if (machines.stream().anyMatch(StaleReads.this::mayHaveMissedItsPause)) {
        world.count("excused: stale read while both clocks were wrong");
      } else {
        world.fail(
            JUDGE,
            "a read of %s at %s through %s got the state of %s without %s, applied %d ms before the read began at %d ms"
                .formatted(
                    key,
                    level,
                    at.process(),
                    token,
                    entry,
                    (beganAt - missing.at()) / 1_000_000,
                    beganAt / 1_000_000));
      }
    }

    private String clusterId() {
      return at instanceof RemoteProcess client
          ? client.remote().clusterId().orElseThrow()
          : ((NodeProcess) at).state().clusterId();
    }

    /** A pause does not count, since it may come between the arrival and the handling. */
    private boolean isMisled(long group, Chronicle.Application missing, long bound) {
      List<Heard> all = heard.stream().filter(each -> each.group == group).toList();
      long term =
          all.stream()
              .filter(each -> each.sentAt < missing.at())
              .mapToLong(Heard::term)
              .reduce(missing.term(), Math::max);
      return all.stream()
          .filter(each -> each.sentAt < missing.at() + SLACK || each.term < term)
          .filter(each -> each.by.nanosRun(beganAt, world.now()) > 0)
          .anyMatch(each -> each.by.nanosRun(each.at, beganAt) <= bound);
    }
  }

  /** Begins a read in the cluster of a chronicle. */
  public Read begin(Chronicle chronicle, Caller at, ReadLevel level) {
    return new Read(chronicle, at, level);
  }

  /**
   * As {@code ReadLevel.stale} says, nothing shows a suspension during which the wall clock is set
   * back.
   */
  private boolean mayHaveMissedItsPause(Machine machine) {
    return site.marks(machine).containsAll(List.of(Mark.STALLED, Mark.CLOCK_JUMPED));
  }
}

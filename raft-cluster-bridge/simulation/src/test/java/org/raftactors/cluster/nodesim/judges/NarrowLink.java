package org.raftactors.cluster.nodesim.judges;

import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.network.Cable;
import org.raftactors.cluster.nodesim.network.Endpoint;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.schedule.Site;

/**
 * Gives a machine a link of 1 Mbit/s, and demands that the link is only slow. What must cross it
 * uses most of its bandwidth, nothing large is sent twice, and no connection is reset. The network
 * must use TCP, and have no other fault.
 */
public final class NarrowLink {

  private static final String JUDGE = "narrow link";

  /** Allows for the time before the first byte and after the last one. */
  private static final Duration SLACK = Duration.ofSeconds(8);

  private final Site site;
  private final Cable inward;
  private final Cable outward;

  /** Narrows the link of a machine or a client, in both directions. */
  public NarrowLink(Site site, String machine) {
    this.site = site;
    Set<String> others = new TreeSet<>();
    site.machines().stream().map(Machine::name).forEach(others::add);
    site.network().endpoints().stream().map(Endpoint::machine).forEach(others::add);
    others.remove(machine);
    this.inward = site.network().narrow(others, Set.of(machine));
    this.outward = site.network().narrow(Set.of(machine), others);
  }

  /** Lets the queue of the link towards the machine drop packets, as a real one does. */
  public void dropWhenFull() {
    inward.dropWhenFull();
  }

  /** Runs until something is done that has to move so many bytes across the link. */
  public void demand(long bytes, BooleanSupplier isDone) {
    long resetsBefore = resets();
    long inwardBefore = inward.carried();
    long outwardBefore = outward.carried();
    Duration least = Duration.ofMillis(bytes * 1000 / Network.NARROW_BYTES_PER_SECOND);
    Duration allowed = least.multipliedBy(5).dividedBy(4).plus(SLACK);
    boolean isInTime = site.world().runUntil(isDone, allowed);
    long resets = resets() - resetsBefore;
    long carried = Math.max(inward.carried() - inwardBefore, outward.carried() - outwardBefore);
    if (!isInTime || resets > 0 || carried < bytes || carried > bytes + bytes / 4) {
      String seen = "%s bytes were %s within %s; the link carried %s bytes, with %s resets";
      site.world()
          .fail(
              JUDGE,
              seen.formatted(bytes, isInTime ? "done" : "not done", allowed, carried, resets));
    }
    site.world().runFor(Duration.ZERO); // Throws the violation.
  }

  private long resets() {
    var counters = site.world().counters();
    return counters.getOrDefault("socket reset", 0L) + counters.getOrDefault("link given up", 0L);
  }
}

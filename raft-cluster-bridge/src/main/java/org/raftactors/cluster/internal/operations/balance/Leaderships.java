package org.raftactors.cluster.internal.operations.balance;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.operations.balance.LeaderReport.Movable;
import org.raftactors.cluster.internal.support.settings.BalanceSettings;

/**
 * The age and the load of each leadership on this node. Pure; owned by the {@link BalanceAgent}. A
 * leadership counts from when it is first seen, so what is forgotten only delays a transfer. Times
 * are monotonic nanoseconds from 0.
 */
final class Leaderships {

  /** A report lists so many of the busiest leaderships, and so many of the others, at random. */
  private static final int BUSIEST = 64;

  private static final int OTHERS = 256;

  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  /** Time constant of the moving average of loads. */
  private static final long SMOOTHING = 20 * SECOND;

  /** Time without an entry after which a partition has no load, whatever it had before. */
  private static final long IDLE = 10 * SECOND;

  /** Age up to which a report is acted on. */
  private static final long REPORT_LIFE = 10 * SECOND;

  /**
   * A replica that leads, or is about to.
   *
   * @param successor true if it has known another leader, or an earlier term of its own
   * @param at time at which it had this last index
   */
  record Seen(PartitionId partition, long term, boolean successor, long lastIndex, long at) {}

  private record Expected(long load, long until) {}

  private static final class Led {
    Seen last;
    long movableAt;
    long busyAt;
    double load;
    boolean measured;

    Led(Seen first) {
      this.last = first;
      this.busyAt = first.at();
    }

    void measure(Seen seen) {
      double elapsed = (double) (seen.at() - last.at());
      if (elapsed >= SECOND) {
        double rate = Math.max(0, seen.lastIndex() - last.lastIndex()) / elapsed * SECOND;
        load = measured ? rate + (load - rate) * Math.exp(-elapsed / SMOOTHING) : rate;
        if (rate > 0) {
          busyAt = seen.at();
        } else if (seen.at() - busyAt >= IDLE) {
          load = 0;
        }
        measured = true;
        last = seen;
      }
    }
  }

  private final NodeId self;
  private final BalanceSettings settings;
  private final Random random;
  private final Map<PartitionId, Expected> expected = new HashMap<>();
  private Map<PartitionId, Led> led = Map.of();
  private long load;
  private boolean measured = true;
  private long report;
  private long reportEndsAt;

  Leaderships(NodeId self, BalanceSettings settings, Random random) {
    this.self = self;
    this.settings = settings;
    this.random = random;
    this.report = random.nextLong();
  }

  /** Takes all present leaderships. */
  void update(List<Seen> all, long now) {
    Map<PartitionId, Led> next = new HashMap<>();
    double sum = 0;
    measured = true;
    for (Seen seen : all) {
      Led each = led.get(seen.partition());
      if (each == null || each.last.term() != seen.term()) {
        each = begin(seen, now);
      }
      each.measure(seen);
      next.put(seen.partition(), each);
      sum += each.load;
      measured &= each.measured || !seen.successor();
    }
    led = next;
    load = Math.round(sum);
    expected.values().removeIf(each -> each.until() <= now);
  }

  /** The cool-down holds whoever has changed the leader: balancing, an operator or a failure. */
  private Led begin(Seen seen, long now) {
    Led begun = new Led(seen);
    begun.movableAt =
        now + (seen.successor() ? settings.coolDown() : settings.stability()).toNanos();
    Expected offered = expected.remove(seen.partition());
    if (offered != null) {
      begun.load = (double) offered.load();
      begun.measured = true;
    }
    return begun;
  }

  /** Notes the load of a partition that is about to come. */
  void expect(PartitionId partition, long itsLoad, long now) {
    expected.put(partition, new Expected(itsLoad, now + REPORT_LIFE));
  }

  /** The load of a partition; 0 if it is not led here. */
  long load(PartitionId partition) {
    Led each = led.get(partition);
    return each == null ? 0 : Math.round(each.load);
  }

  /** A report without details, in constant time. */
  LeaderReport summary() {
    return new LeaderReport(self, report, led.size(), load, measured, List.of(), Optional.empty());
  }

  /**
   * A report to plan from. It outdates all before it.
   *
   * @param targets gives the nodes that could take a partition over
   */
  LeaderReport details(Function<PartitionId, List<NodeId>> targets, long now) {
    List<Led> rested =
        led.values().stream()
            .filter(each -> each.movableAt <= now)
            .sorted(Comparator.comparingDouble(each -> -each.load))
            .collect(Collectors.toCollection(ArrayList::new));
    Collections.shuffle(rested.subList(Math.min(BUSIEST, rested.size()), rested.size()), random);
    List<Movable> movable =
        rested.stream()
            .map(each -> each.last.partition())
            .map(id -> new Movable(id, load(id), targets.apply(id)))
            .filter(each -> !each.targets().isEmpty())
            .limit(BUSIEST + OTHERS)
            .toList();
    reportEndsAt = now + REPORT_LIFE;
    return new LeaderReport(self, ++report, led.size(), load, measured, movable, Optional.empty());
  }

  /** Tells whether a plan that rests on this report may still be carried out. */
  boolean isCurrent(long number, long now) {
    return number == report && now < reportEndsAt;
  }

  /** Returns true if the leadership of this term may move now; a cool-down then begins. */
  boolean release(PartitionId partition, long term, long now) {
    Led each = led.get(partition);
    if (each == null || each.last.term() != term || now < each.movableAt) {
      return false;
    }
    each.movableAt = now + settings.coolDown().toNanos();
    return true;
  }
}

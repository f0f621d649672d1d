package org.raftactors.journal.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.nodesim.judges.Chronicle;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Site;

/** The time service sets the clocks of all nodes forward, while one of them holds a lease. */
@Tag("long")
class LeaseAcrossALeapTest {

  private static final Duration LEAP = Duration.ofHours(2);

  @Test
  void lease_neverHasTwoHolders_whenALeapLasts() {
    try (World world = new World(1)) {
      Site site = start(world);
      List<Caller> both =
          List.of(site.machines().get(0).process(), site.machines().get(1).process());
      assertThat(acquire(world, both.get(0))).isTrue();

      site.machines().forEach(each -> each.clock().jump(LEAP));
      for (int step = 0; step < 750; step++) {
        var unused = Hosts.in(both.get(1), () -> leaseOf(both.get(1)).acquire());
        world.runFor(Duration.ofMillis(100));
        assertThat(both).filteredOn(at -> leaseOf(at).checkLease()).hasSizeLessThan(2);
      }

      assertThat(leaseOf(both.get(1)).checkLease()).isTrue();
    }
  }

  @Test
  void lease_hasOneHolderAgain_whenALeapIsUndoneAfterItHasExpired() {
    try (World world = new World(1)) {
      Site site = start(world);
      List<Caller> both =
          List.of(site.machines().get(0).process(), site.machines().get(1).process());
      assertThat(acquire(world, both.get(0))).isTrue();

      for (Duration by : List.of(LEAP, LEAP.negated())) {
        site.machines().forEach(each -> each.clock().jump(by));
        for (int step = 0; step < 500; step++) {
          var unused = Hosts.in(both.get(1), () -> leaseOf(both.get(1)).acquire());
          world.runFor(Duration.ofMillis(100));
          assertThat(both).filteredOn(at -> leaseOf(at).checkLease()).hasSizeLessThan(2);
        }
      }

      assertThat(both).filteredOn(at -> leaseOf(at).checkLease()).hasSize(1);
    }
  }

  @Test
  void lease_staysWithItsHolder_whenALeapIsUndoneBeforeItExpires() {
    try (World world = new World(1)) {
      Site site = start(world);
      Caller holder = site.machines().get(0).process();
      Caller rival = site.machines().get(1).process();
      assertThat(acquire(world, holder)).isTrue();

      for (Duration by : new Duration[] {LEAP, LEAP.negated()}) {
        site.machines().forEach(each -> each.clock().jump(by));
        for (int second = 0; second < (by.isNegative() ? 80 : 15); second++) {
          var unused = Hosts.in(rival, () -> leaseOf(rival).acquire());
          assertThat(leaseOf(rival).checkLease()).isFalse();
          assertThat(leaseOf(holder).checkLease()).isEqualTo(by.isNegative());
          world.runFor(Duration.ofSeconds(1));
        }
      }
    }
  }

  @Test
  void holder_doesNotTrustItsLease_afterItsMachineWasSuspended() {
    try (World world = new World(1)) {
      Site site = start(world);
      var machine = site.machines().get(0);
      Caller holder = machine.process();
      assertThat(acquire(world, holder)).isTrue();

      holder.process().pause();
      machine.clock().standStill(true);
      world.runFor(Duration.ofSeconds(40));

      assertThat(acquire(world, site.machines().get(1).process())).isTrue();
      assertThat(leaseOf(holder).checkLease()).isFalse();
    }
  }

  private static Site start(World world) {
    Shape three = new Shape(3, 0, 1_000_000, Map.of("raft-actors.node.partitions", 1));
    Shape shape = JournalSchedules.withJournal(three, new Random(1));
    Site site = new Site(world, shape, new Chronicle(world, "a")::observer);
    var unused = new Hosts(site);
    site.addFounders();
    for (Machine each : site.machines()) {
      each.settings().put(Contenders.PATH + ".heartbeat-timeout", "30s");
      each.settings().put(Contenders.PATH + ".heartbeat-interval", "3s");
      each.start();
    }
    world.runUntil(() -> site.serving().size() == 3, Duration.ofMinutes(1));
    world.runFor(Duration.ofSeconds(10));
    return site;
  }

  private static Lease leaseOf(Caller at) {
    return LeaseProvider.get(at.system()).getLease("lease", Contenders.PATH, "owner");
  }

  private static boolean acquire(World world, Caller at) {
    CompletableFuture<Boolean> answer = Hosts.in(at, () -> leaseOf(at).acquire());
    assertThat(world.runUntil(answer::isDone, Duration.ofSeconds(30))).as("answered").isTrue();
    return answer.join();
  }
}

package org.raftactors.examples.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.PartitionUsage;
import org.raftactors.examples.recipes.Catalog.Change;
import org.raftactors.examples.recipes.Catalog.Edit;
import org.raftactors.examples.recipes.Catalog.Item;
import org.raftactors.examples.recipes.Catalog.Listing;
import org.raftactors.examples.recipes.Configuration.Document;
import org.raftactors.examples.recipes.Configuration.Replace;
import org.raftactors.examples.recipes.Orders.Stage;
import org.raftactors.state.MachineTestKit;

/** The rules of the smaller recipes under late and repeated commands. */
class RecipeRulesTest {

  @Test
  void configuration_refusesAnOldVersion() {
    var machine = MachineTestKit.of(Configuration.CODECS, new Configuration(), Instant.EPOCH);
    assertThat(machine.run(new Replace("a", 0, "one")).replaced()).isTrue();

    assertThat(machine.run(new Replace("a", 0, "two")))
        .isEqualTo(new Configuration.Result(false, new Document(1, "one")));
  }

  @Test
  void job_isClaimedOncePerLease_untilItIsGivenUp() {
    var jobs = MachineTestKit.of(Jobs.CODECS, new Jobs(), Instant.EPOCH);
    Jobs.Submit submit = new Jobs.Submit("a", "payload", 100);
    assertThat(jobs.run(new Jobs.Claim("a")).accepted()).isFalse();
    assertThat(jobs.run(submit).accepted()).isTrue();
    for (int attempt = 0; attempt < Jobs.MOST_ATTEMPTS; attempt++) {
      long now = attempt * 100L;
      assertThat(jobs.query(new Jobs.Due(Jobs.GROUPS.keyOf("a"), now + 1)).jobs()).hasSize(1);
      assertThat(runAt(jobs, now, new Jobs.Claim("a")).accepted()).isTrue();
      assertThat(runAt(jobs, now + 99, new Jobs.Claim("a")).accepted()).isFalse();
      assertThat(jobs.query(new Jobs.Due(Jobs.GROUPS.keyOf("a"), now + 99)).jobs()).isEmpty();
    }
    Jobs.Result last = runAt(jobs, 1000, new Jobs.Claim("a"));
    assertThat(last.accepted()).isFalse();
    assertThat(last.jobs().get(0).stage()).isEqualTo(Jobs.Stage.FAILED);
    assertThat(jobs.query(new Jobs.Due(Jobs.GROUPS.keyOf("a"), 9000)).jobs()).isEmpty();

    assertThat(runAt(jobs, 1001, new Jobs.Finish("a", "first")).accepted()).isTrue();
    for (Jobs.Command late : List.of(new Jobs.Finish("a", "second"), submit, new Jobs.Claim("a"))) {
      Jobs.Result result = runAt(jobs, 2000, late);
      assertThat(result.accepted()).isFalse();
      assertThat(result.jobs().get(0).result()).isEqualTo("first");
    }
  }

  @Test
  void order_keepsItsFirstDecision() {
    var orders = MachineTestKit.of(Orders.CODECS, new Orders(), Instant.EPOCH);
    for (String id : List.of("paid", "late", "expired")) {
      orders.run(new Orders.Place(id, 1));
    }
    orders.pauseMessages(); // The scheduled commands are late.
    assertThat(stage(orders, 999, new Orders.Pay("paid"))).isEqualTo(Stage.PAID);
    assertThat(stage(orders, 1000, new Orders.Pay("late"))).isEqualTo(Stage.EXPIRED);
    orders.resumeMessages();
    assertThat(orders.query(new Orders.Get("expired")).orders())
        .extracting(Orders.Order::stage)
        .containsExactly(Stage.EXPIRED);

    for (String id : List.of("paid", "expired")) {
      Stage decided = id.equals("paid") ? Stage.PAID : Stage.EXPIRED;
      for (Orders.Command late :
          List.of(
              new Orders.StepDone(id, Stage.WAITING),
              new Orders.Expire(id),
              new Orders.Pay(id),
              new Orders.Place(id, 1))) {
        assertThat(stage(orders, 2000, late)).isEqualTo(decided);
      }
      Orders.Scan scan = new Orders.Scan(Orders.GROUPS.keyOf(id));
      assertThat(orders.query(scan).orders()).extracting(Orders.Order::id).contains(id);
      assertThat(stage(orders, 2000, new Orders.StepDone(id, decided)))
          .isEqualTo(id.equals("paid") ? Stage.SHIPPED : Stage.CANCELLED);
      assertThat(orders.query(scan).orders()).extracting(Orders.Order::id).doesNotContain(id);
    }
  }

  private static Stage stage(
      MachineTestKit<Orders.Command, Orders.Query, Orders.Result> orders,
      long millis,
      Orders.Command command) {
    return runAt(orders, millis, command).orders().get(0).stage();
  }

  @Test
  void catalog_neverReusesAVersion_afterAPathWasDeleted() {
    var catalog = MachineTestKit.of(Catalog.CODECS, new Catalog(), Instant.EPOCH);
    for (String tenant : List.of("a", "ab")) {
      catalog.run(new Change(tenant, List.of(put("/x", 0), put("/y", 0))));
    }
    catalog.run(new Change("a", List.of(new Edit("/x", 1, Optional.empty()))));
    catalog.run(new Change("a", List.of(put("/x", 0))));

    Change stale = new Change("a", List.of(put("/y", 1), put("/x", 1)));
    assertThat(catalog.run(stale).changed()).isFalse();
    assertThat(catalog.query(new Listing("a", "", 10)).items())
        .containsExactly(new Item("/x", 3, "value"), new Item("/y", 1, "value"));
    assertThat(catalog.query(new Listing("ab", "/x\0", 1)).items())
        .containsExactly(new Item("/y", 1, "value"));
  }

  private static <C, R> R runAt(MachineTestKit<C, ?, R> kit, long millis, C command) {
    kit.advance(Duration.between(kit.now(), Instant.ofEpochMilli(millis)));
    return kit.run(command);
  }

  private static Edit put(String path, long version) {
    return new Edit(path, version, Optional.of("value"));
  }

  @Test
  void quietRanges_skipBusyLargeAndUnknownNeighbours() {
    List<ClusterPartition> ranges =
        IntStream.rangeClosed(1, 8).mapToObj(RecipeRulesTest::range).toList();
    PartitionUsage quiet = new PartitionUsage(Optional.of(9L), Optional.of(99L));
    Map<PartitionId, PartitionUsage> usage =
        Map.of(
            new PartitionId(1), quiet,
            new PartitionId(2), new PartitionUsage(Optional.of(10L), Optional.of(0L)),
            new PartitionId(3), quiet,
            new PartitionId(4), new PartitionUsage(Optional.of(0L), Optional.of(100L)),
            new PartitionId(5), quiet,
            new PartitionId(6), new PartitionUsage(Optional.empty(), Optional.of(0L)),
            new PartitionId(7), quiet,
            new PartitionId(8), quiet);

    assertThat(new QuietRanges(7, 10, 100).choose(ranges, usage))
        .containsExactly(new PartitionId(7), new PartitionId(8));
    assertThat(new QuietRanges(8, 10, 100).choose(ranges, usage)).isEmpty();
  }

  private static ClusterPartition range(int id) {
    Optional<KeyRange> range = Optional.of(new KeyRange(Machines.ALL.space(), id, id));
    return new ClusterPartition(
        new PartitionId(id), range, Optional.empty(), 1, 3, List.of(), Optional.empty());
  }
}

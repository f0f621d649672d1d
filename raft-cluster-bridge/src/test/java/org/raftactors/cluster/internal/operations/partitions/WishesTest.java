package org.raftactors.cluster.internal.operations.partitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.internal.map.placement.Planner.after;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.PartitionChange.Reason;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.map.system.SealedState;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.support.settings.Roster;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.format.FormatLevel;

/** Requests, outcomes and events over the maps of four nodes with three partitions. */
class WishesTest {

  private static final PartitionId P1 = new PartitionId(1);
  private static final PartitionId P2 = new PartitionId(2);
  private static final PartitionId P3 = new PartitionId(3);
  private static final PartitionId P4 = new PartitionId(4);
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N4 = new NodeId("n4");

  private ClusterMap map = initial();

  private static ClusterMap initial() {
    List<MappedNode> nodes =
        IntStream.rangeClosed(1, 4)
            .mapToObj(
                i ->
                    new MappedNode(
                        new NodeId("n" + i),
                        "s" + i,
                        "h",
                        i,
                        "",
                        FormatLevel.NEWEST,
                        true,
                        NodeStanding.UP))
            .toList();
    Roster roster = Roster.parse("nodes", List.of("n1@h:1", "n2@h:2", "n3@h:3"));
    ClusterMap three =
        ClusterMap.initial(
            new NodeRecord("c", 3, Map.of("n1", "s1", "n2", "s2", "n3", "s3"), ""), roster);
    return new ClusterMap(
        1,
        3,
        FormatLevel.BASE,
        nodes,
        three.system(),
        three.partitions(),
        3,
        0,
        three.settings(),
        Optional.empty());
  }

  private Wishes wishes() {
    return new Wishes(map);
  }

  private Wish grant(Wish wish) {
    Wish.Propose propose = (Wish.Propose) wish.judge(map);
    map = after(map, propose.command());
    return wish;
  }

  private PartitionChange answer(Wish wish) {
    assertThat(wish.judge(map)).isInstanceOf(Wish.Answer.class);
    return ((Wish.Answer) wish.judge(map)).change();
  }

  private void switchOver() {
    long plan = map.lastPlan();
    map = after(map, new SystemCommand.DecideMerge(0, plan, new SealedState(plan, 1)));
    map = after(map, new SystemCommand.SwitchPlan(0, plan));
  }

  private void finish() {
    switchOver();
    map = after(map, new SystemCommand.FinishPlan(0, map.lastPlan()));
  }

  private void assertRefused(Wish wish, Reason reason, String remedy) {
    assertThat(answer(wish))
        .isInstanceOfSatisfying(
            PartitionChange.Refused.class,
            no -> {
              assertThat(no.reason()).isEqualTo(reason);
              assertThat(no.text()).contains(remedy);
            });
  }

  private Wish create(String name, int factor) {
    return wishes()
        .create(name, factor, any -> List.of(new SystemCommand.NewReplica(N1, ReplicaRole.VOTER)));
  }

  @Test
  void split_isNotMadeAgain_afterItsAnswerWasLost() {
    Wish split = grant(wishes().split(P1));
    assertThat(answer(split)).isInstanceOf(PartitionChange.Begun.class);
    finish();
    assertThat(answer(split)).isEqualTo(new PartitionChange.Done(P4));
    grant(wishes().merge(P4, P1));
    finish();
    assertThat(answer(split)).isEqualTo(new PartitionChange.Done(P4));
    assertThat(answer(wishes().merge(P1, P4))).isEqualTo(new PartitionChange.Done(P1));
    assertThat(wishes().split(P1).judge(map)).isInstanceOf(Wish.Propose.class);
  }

  @Test
  void splitAtABoundary_isDoneOnlyForTheRangeBelowIt() {
    long boundary = map.partitions().at(-1).range().orElseThrow().first();
    assertRefused(wishes().split(P3, boundary), Reason.INVALID, "both parts need one position");
    assertThat(answer(wishes().split(P2, boundary))).isEqualTo(new PartitionChange.Done(P3));

    grant(wishes().splitAt("a"));
    finish();
    assertThat(answer(wishes().splitAt("a"))).isEqualTo(new PartitionChange.Done(P4));
  }

  @Test
  void cancelledSplit_endsAsGivenUp_unlessTheLogHadIt() {
    Wish dropped = grant(wishes().split(P1));
    grant(wishes().cancel(1));
    assertRefused(wishes().split(P1), Reason.BUSY, "wait");
    map = after(map, new SystemCommand.DropPlan(0, 1));
    assertThat(answer(dropped))
        .isEqualTo(new PartitionChange.GivenUp("plan 1 for p1 was given up: it was cancelled"));

    Wish made = grant(wishes().split(P1));
    grant(wishes().cancel(2));
    finish();
    assertThat(answer(made)).isEqualTo(new PartitionChange.Done(new PartitionId(5)));
    assertRefused(wishes().cancel(2), Reason.INVALID, "too far");
  }

  @Test
  void removal_sparesALaterPartitionOfTheSameName() {
    assertThat(answer(grant(create("orders", 1)))).isEqualTo(new PartitionChange.Done(P4));
    Wish removal = grant(wishes().remove("orders"));
    assertRefused(create("orders", 1), Reason.BUSY, "wait until it is gone");
    finish();
    grant(create("orders", 1));
    assertThat(answer(removal)).isEqualTo(new PartitionChange.Done(P4));
  }

  @Test
  void wrongRequests_areRefused() {
    assertRefused(wishes().split(P4), Reason.NO_SUCH_PARTITION, "the highest is p3");
    assertRefused(wishes().split(ClusterMap.SYSTEM), Reason.INVALID, "system partition");
    assertRefused(wishes().split(P1, 0), Reason.INVALID, "cannot be split at 0000");
    assertRefused(wishes().split(P1, -1), Reason.INVALID, "cannot be split at ffff");
    assertRefused(wishes().merge(P1, P3), Reason.NOT_NEIGHBOURS, "merge p1 with p2");
    assertRefused(wishes().merge(P1, P1), Reason.INVALID, "named twice");
    assertRefused(wishes().move(P1, N1, N2), Reason.INVALID, "a node without one");
    assertRefused(wishes().move(P1, N1, N1), Reason.INVALID, "a node without one");
    assertRefused(wishes().move(P1, N1, new NodeId("n9")), Reason.NO_SUCH_NODE, "n4");
    assertRefused(wishes().remove("p1"), Reason.NO_SUCH_PARTITION, "merged, not removed");
    assertRefused(wishes().replicate(P1, -1), Reason.INVALID, "from 1");
    assertRefused(create("", 1), Reason.INVALID, "1 to 255");
    assertRefused(create("a\nb", 1), Reason.INVALID, "control characters");
    assertRefused(create("orders", 0), Reason.UNREACHABLE, "start or add nodes");
  }

  @ParameterizedTest
  @CsvSource({"4, DONE", "1, GIVEN_UP"})
  void move_endsAsTheLogHasDecided(long third, PartitionPlan.Stage end) {
    assertThat(answer(grant(wishes().move(P1, N1, N4)))).isInstanceOf(PartitionChange.Begun.class);
    assertRefused(wishes().merge(P1, P2), Reason.BUSY, "wait");
    ClusterMap moving = map;
    List<ReplicaId> voters = LongStream.of(2, 3, third).mapToObj(ReplicaId::new).toList();
    map = after(map, new SystemCommand.Settled(0, P1, 9, voters, List.of(), 4));
    assertThat(PlanViews.endOfMove(PartitionViews.find(moving, P1).orElseThrow(), map))
        .map(PartitionPlan::stage)
        .contains(end);
  }
}

package org.raftactors.cluster.internal.operations.balance;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.operations.balance.BalanceMessage.Verdict;
import org.raftactors.cluster.internal.operations.balance.BalanceStep.Transfer;
import org.raftactors.cluster.internal.runtime.state.LeaderPreference.Rank;
import org.raftactors.cluster.internal.support.settings.BalanceSettings;

/** Nodes with the real planner, pacing and bookkeeping, on a clock of their own. */
final class BalanceModel {
  static final long SECOND = 1_000_000_000L;
  static final BalanceSettings DEFAULTS = BalanceSettings.read(ConfigFactory.defaultReference());

  /** A partition. */
  static final class Group {
    final PartitionId id;
    final List<NodeId> voters;
    NodeId leader;
    long rate;
    long term = 1;
    long index;
    long movedAt = -3_600 * SECOND;

    Group(int id, List<NodeId> voters, NodeId leader, long rate) {
      this.id = new PartitionId(id);
      this.voters = voters;
      this.leader = leader;
      this.rate = rate;
    }
  }

  final List<NodeId> nodes = new ArrayList<>();
  final List<Group> groups = new ArrayList<>();
  final Set<NodeId> absent = new HashSet<>();
  final List<Transfer> made = new ArrayList<>();
  final Map<NodeId, Rank> ranks = new HashMap<>();
  final Random random;
  Function<Transfer, Verdict> verdicts = transfer -> Verdict.DONE;
  Function<Group, Long> rates = group -> group.rate;

  /** With it, a deposed controller also acts on old reports in each round. */
  boolean stale;

  private final Map<NodeId, Leaderships> books = new HashMap<>();
  private final List<List<LeaderReport>> history = new ArrayList<>();
  private final Pacing pacing = new Pacing(DEFAULTS);
  private long now;

  BalanceModel(int size, long seed) {
    random = new Random(new SplittableRandom(seed).nextLong());
    for (int i = 0; i < size; i++) {
      NodeId node = new NodeId("n" + i);
      nodes.add(node);
      books.put(node, new Leaderships(node, DEFAULTS, random));
    }
  }

  /** Adds partitions with voters on all nodes. */
  BalanceModel leads(int node, int partitions, long rate) {
    for (int i = 0; i < partitions; i++) {
      groups.add(new Group(groups.size(), nodes, nodes.get(node), rate));
    }
    return this;
  }

  /** Lets time pass, and returns the number of transfers in it. */
  int run(int seconds) {
    int before = made.size();
    long end = now + seconds * SECOND;
    while (now < end) {
      int pause = round() ? 1 : 5;
      now += pause * SECOND;
      groups.forEach(group -> group.index += rates.apply(group) * pause);
    }
    return made.size() - before;
  }

  private boolean round() {
    List<LeaderReport> reports =
        nodes.stream().filter(node -> !absent.contains(node)).map(this::report).toList();
    if (stale && !history.isEmpty()) {
      List<LeaderReport> old = history.get(random.nextInt(history.size()));
      BalancePlanner.plan(old, groups.size(), 8, true, (id, node) -> true)
          .forEach(step -> carryOut(step, old, new Pacing(DEFAULTS)));
    }
    history.add(reports);
    Map<NodeId, Rank> present = new HashMap<>();
    reports.forEach(
        each -> present.put(each.node(), ranks.getOrDefault(each.node(), Rank.PREFERRED)));
    Ranking ranking = new Ranking(reports, present, "z");
    List<BalanceStep> steps =
        pacing.observe(ranking, groups.size(), now)
            ? pacing.plan(ranking, groups.size(), now)
            : List.of();
    assertThat(steps.stream().mapToInt(step -> step.transfers().size()).sum())
        .isLessThanOrEqualTo(DEFAULTS.transfersPerRound());
    steps.forEach(step -> carryOut(step, reports, pacing));
    return !steps.isEmpty();
  }

  private LeaderReport report(NodeId node) {
    book(node)
        .update(
            ledBy(node)
                .map(
                    each ->
                        new Leaderships.Seen(each.id, each.term, each.term > 1, each.index, now))
                .toList(),
            now);
    return book(node).details(id -> groups.get((int) id.value()).voters, now);
  }

  private void carryOut(BalanceStep step, List<LeaderReport> reports, Pacing planner) {
    for (Transfer transfer : step.transfers()) {
      Group group = groups.get((int) transfer.partition().value());
      boolean current =
          reports.stream().allMatch(each -> book(each.node()).isCurrent(each.number(), now));
      Verdict verdict = current ? verdicts.apply(transfer) : Verdict.DECLINED;
      if (verdict == Verdict.DONE && !book(transfer.from()).release(group.id, group.term, now)) {
        verdict = Verdict.DECLINED;
      }
      if (verdict != Verdict.DONE) {
        planner.missed(transfer, verdict, now);
        return;
      }
      assertThat(now - group.movedAt).isGreaterThanOrEqualTo(60 * SECOND);
      assertThat(transfer.to()).isIn(group.voters);
      book(transfer.to()).expect(group.id, transfer.load(), now);
      transfer(group, transfer.to());
      made.add(transfer);
      planner.made(step, now);
    }
  }

  void transfer(Group group, NodeId to) {
    group.leader = to;
    group.term++;
    group.movedAt = now;
  }

  private Leaderships book(NodeId node) {
    return Objects.requireNonNull(books.get(node));
  }

  Stream<Group> ledBy(NodeId node) {
    return groups.stream().filter(group -> group.leader.equals(node));
  }

  List<Integer> counts() {
    return nodes.stream().map(node -> (int) ledBy(node).count()).toList();
  }

  List<Long> loads() {
    return nodes.stream().map(node -> ledBy(node).mapToLong(group -> group.rate).sum()).toList();
  }
}

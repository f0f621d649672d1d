package org.raftactors.cluster.internal.runtime.explain;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.ClusterNode;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.Plan;
import org.raftactors.cluster.internal.runtime.explain.Group.Member;
import org.raftactors.internal.support.format.FormatLevel;

/** Turns the answers of nodes into an explanation. A pure function. */
public final class Diagnosis {

  /** Most events in an explanation. */
  public static final int MOST_EVENTS = 100;

  private Diagnosis() {}

  /**
   * Explains a cluster.
   *
   * @param only the partition to explain, with the nodes that concern it; empty for everything
   */
  public static Explanation of(Survey survey, Optional<PartitionId> only) {
    Map<PartitionId, List<Member>> answered = answered(survey);
    Function<MappedPartition, Group> join =
        each -> new Group(survey, each, answered.getOrDefault(each.id(), List.of()));
    // The system partition comes last, so that a merged finding describes one of the application.
    List<Group> groups =
        Stream.concat(survey.map().partitions().all().stream(), Stream.of(survey.map().system()))
            .filter(each -> only.isEmpty() || only.get().equals(each.id()))
            .map(join)
            .toList();
    Group system = join.apply(survey.map().system());
    Findings findings = ofPartitions(survey, groups, system);
    new ApplicationRules(survey, only, findings).apply();
    List<Group> counted =
        groups.stream().filter(group -> only.isPresent() || !group.isSystem()).toList();
    List<Explanation.Node> nodes =
        survey.nodes().stream().map(node -> node(survey, node, counted)).toList();
    for (Explanation.Node node : nodes) {
      if (only.isEmpty() || node.replicas() > 0 || node.id().equals(survey.self())) {
        new NetworkRules(survey, node.id(), findings).apply();
        new HostRules(survey, node, findings).apply();
        new MembershipRules(survey, node, system, only.isEmpty(), findings).apply();
        new DrainRules(survey, node, counted, findings).apply();
        new LastingRules(node.id(), only, findings).apply(survey.facts(node.id()));
        new TableRules(node.id(), findings).apply(survey.facts(node.id()));
        survey.facts(node.id()).messages().ifPresent(new MessageRules(node.id(), findings)::apply);
      }
    }
    MessageRules.cycles(survey, findings);
    new CallRules(survey, findings).apply();
    new SteeringRules(survey, counted, findings).apply();
    new AgreementRules(survey, findings).apply();
    if (only.isEmpty()) {
      ProjectionRules.apply(survey, findings);
      new ArchiveRules(findings)
          .apply(nodes.stream().map(node -> survey.facts(node.id())).toList());
    }
    // A node that is late with its own facts may be late with the answers of all others, too.
    boolean isBusy = survey.answer(survey.self()).isBusy();
    return new Explanation(
        survey.self(),
        survey.time(),
        isBusy
            ? survey.self() + " is too busy to judge the cluster."
            : summary(survey, counted) + (only.isEmpty() ? hintAtLevel(survey) : ""),
        findings.list().stream()
            .filter(each -> !isBusy || each.code().equals(Code.NODE_BUSY.word()))
            .toList(),
        nodes,
        groups.stream().sorted(Comparator.comparing(Group::id)).map(Diagnosis::partition).toList(),
        events(survey));
  }

  /** This is no finding, because a cluster may keep its way back for as long as it likes. */
  private static String hintAtLevel(Survey survey) {
    int newest = FormatLevel.NEWEST;
    return survey.map().isCurrent()
            && survey.map().level() < newest
            && survey.nodes().stream().allMatch(node -> node.level() >= newest)
        ? " The cluster is at format level %s. The command raise-level %s enables the newest formats, and closes the way back to earlier releases."
            .formatted(survey.map().level(), newest)
        : "";
  }

  private static Findings ofPartitions(Survey survey, List<Group> groups, Group system) {
    Findings findings = new Findings();
    Map<PartitionId, List<PlacementFacts.Unbegun>> waits =
        survey.placement().unbegun().stream()
            .collect(Collectors.groupingBy(PlacementFacts.Unbegun::partition));
    // While partitions are started in the background, some are always in their first election.
    boolean startsGoOn = groups.stream().anyMatch(Group::isDeferred);
    for (Group group : groups) {
      if ((startsGoOn && group.isBeingStarted()) || group.mapped().isRetired()) {
        continue;
      }
      new LeaderRules(survey, group, findings).apply();
      new WriteRules(survey, group, findings).apply();
      group.members().forEach(member -> new ReplicaRules(survey, group, member, findings).apply());
      new PlacementRules(survey, group, system, waits.getOrDefault(group.id(), List.of()), findings)
          .apply();
    }
    for (Plan plan : survey.map().plans()) {
      List<Group> involved =
          groups.stream().filter(group -> plan.partitions().contains(group.id())).toList();
      if (!involved.isEmpty()) {
        new ReshapeRules(survey, plan, involved, system, findings).apply();
      }
    }
    return findings;
  }

  private static Map<PartitionId, List<Member>> answered(Survey survey) {
    Map<PartitionId, List<Member>> members = new HashMap<>();
    for (MappedNode node : survey.nodes()) {
      for (ReplicaFacts facts : survey.facts(node.id()).replicas()) {
        if (!facts.status().removed()) {
          members
              .computeIfAbsent(facts.status().partition(), id -> new ArrayList<>())
              .add(new Member(facts.status().replica(), node.id(), Optional.of(facts)));
        }
      }
    }
    return members;
  }

  private static String summary(Survey survey, List<Group> counted) {
    long reached =
        survey.nodes().stream().filter(node -> survey.answer(node.id()).wasReached()).count();
    String nodes =
        "%s reaches %s of %s."
            .formatted(survey.self(), reached, Words.count(survey.nodes().size(), "node"));

    if (counted.size() == 1) {
      Group group = counted.get(0);
      return group.id()
          + group
              .leader()
              .map(
                  leader ->
                      " is led by " + leader.node() + (group.isAsleep() ? ", and sleeps. " : ". "))
              .orElse(withoutLeader(group))
          + nodes;
    }
    long led = counted.stream().filter(group -> group.leader().isPresent()).count();
    long deferred = counted.stream().filter(Group::isDeferred).count();
    long unknown =
        counted.stream().filter(group -> group.leader().isEmpty() && !group.lacksLeader()).count();
    return "%s of %s partitions %s a leader%s. %s%s"
        .formatted(
            led,
            counted.size(),
            led == 1 ? "has" : "have",
            deferred == 0 ? "" : ", and %s will start when needed".formatted(deferred),
            unknown == 0 ? "" : "Busy nodes may lead %s more. ".formatted(unknown),
            nodes);
  }

  private static String withoutLeader(Group group) {
    if (group.isDeferred()) {
      return " starts when it is needed. ";
    }
    return group.lacksLeader() ? " has no leader. " : " may be led by a busy node. ";
  }

  private static Explanation.Node node(Survey survey, MappedNode node, List<Group> groups) {
    NodeAnswer answer = survey.answer(node.id());
    Optional<NodeFacts.Disk> disk = answer.facts().disk();
    Predicate<Member> isHere = member -> member.node().equals(node.id());
    return new Explanation.Node(
        node.id(),
        answer.address(),
        ClusterNode.State.valueOf(node.standing().name()),
        answer.condition(),
        !node.mayLead(),
        (int) groups.stream().filter(group -> group.members().stream().anyMatch(isHere)).count(),
        (int) groups.stream().flatMap(group -> group.leader().stream()).filter(isHere).count(),
        disk.map(NodeFacts.Disk::meanSyncMicros)
            .filter(micros -> micros > 0)
            .map(micros -> Duration.of(micros, ChronoUnit.MICROS)),
        disk.flatMap(NodeFacts.Disk::freeBytes));
  }

  private static Explanation.Partition partition(Group group) {
    long commit = group.statuses().mapToLong(PartitionStatus::commitIndex).max().orElse(0);
    return new Explanation.Partition(
        group.id(),
        group.leader().map(Member::node),
        group.statuses().mapToLong(PartitionStatus::term).max().orElse(0),
        commit,
        PlacementRules.describe(group),
        group.members().stream()
            .map(
                member ->
                    new Explanation.Replica(
                        member.node(),
                        role(group, member),
                        lag(group, member, commit),
                        member.status()))
            .toList());
  }

  /** Subtracts only indexes of one moment where it can: nodes are not looked at together. */
  private static Optional<Long> lag(Group group, Member member, long commit) {
    Optional<PartitionStatus> own = member.status().filter(status -> status.term() > 0);
    long unapplied = own.map(status -> status.commitIndex() - status.appliedIndex()).orElse(0L);
    long atLeader =
        group.leader().flatMap(Member::status).map(PartitionStatus::commitIndex).orElse(commit);
    return group
        .matchIndex(member)
        .filter(match -> match > 0)
        .or(() -> own.map(PartitionStatus::commitIndex))
        .map(stored -> Math.max(0, atLeader - stored) + Math.max(0, unapplied));
  }

  private static String role(Group group, Member member) {
    PartitionStatus status = member.status().orElse(null);
    if (status == null) {
      return group.leads(member) ? "leader" : "unknown";
    } else if (status.deferred()) {
      return "deferred";
    } else if (status.state() != PartitionStatus.State.RUNNING) {
      return status.state().name().toLowerCase(Locale.ROOT);
    }
    return switch (status.role()) {
      case LEADER -> "leader";
      case CANDIDATE, PRE_CANDIDATE -> "candidate";
      case FOLLOWER -> group.votes(member.id()) ? "follower" : "learner";
    };
  }

  private static List<Explanation.Event> events(Survey survey) {
    List<Explanation.Event> events = new ArrayList<>();
    for (MappedNode node : survey.nodes()) {
      for (NodeFacts.Event event : survey.facts(node.id()).events()) {
        events.add(
            new Explanation.Event(
                Instant.ofEpochMilli(event.timeMillis()),
                node.id(),
                event.partition(),
                event.kind(),
                event.text()));
      }
    }
    events.sort(Comparator.comparing(Explanation.Event::time));
    Collections.reverse(events);
    return events.stream().limit(MOST_EVENTS).toList();
  }
}

package org.raftactors.testkit.simulation.world;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.Configuration;

/**
 * Decisions about the members: which are wanted, and which ids are given. It never fails here, but
 * whoever acts on it may know an old view only.
 */
final class SystemPartition {

  private final List<View> views = new ArrayList<>();
  private final long lastReplica;
  private long given;

  /**
   * It knows the first members.
   *
   * @param first members
   * @param lastReplica the highest id for which there is a node
   */
  SystemPartition(Configuration first, long lastReplica) {
    this.lastReplica = lastReplica;
    this.given = first.lastReplica();
    views.add(new View(0, first, first));
  }

  View current() {
    return views.get(views.size() - 1);
  }

  /** Any view that there ever was, rather a late one. */
  View any(SplittableRandom random) {
    return views.get(views.size() - 1 - (random.nextInt(views.size()) >> random.nextInt(4)));
  }

  /** Committed members were told. What was told earlier may come later. */
  void settled(long index, Configuration told) {
    View before = current();
    boolean knowsMoreIds = told.lastReplica() > before.members().lastReplica();
    if (index > before.index() || (index == before.index() && knowsMoreIds)) {
      long last = Math.max(before.members().lastReplica(), told.lastReplica());
      Configuration members =
          new Configuration(told.voters(), told.learners(), List.of(), last, told.fence());
      // An id that was given and is gone does not come back.
      Configuration wanted =
          only(before.wanted(), one -> !new View(index, members, members).isGone(one));
      views.add(new View(index, members, wanted.voters().isEmpty() ? members : wanted));
    }
  }

  private static Configuration only(Configuration members, Predicate<ReplicaId> kept) {
    return new Configuration(
        members.voters().stream().filter(kept).toList(),
        members.learners().stream().filter(kept).toList());
  }

  /** Draws other members: new ones, others promoted, demoted or removed. */
  void plan(SplittableRandom random) {
    View view = current();
    List<ReplicaId> voters = new ArrayList<>();
    List<ReplicaId> learners = new ArrayList<>();
    int changed = 1 + random.nextInt(1000);
    for (ReplicaId member : view.members().members()) {
      boolean votes = view.members().isVoter(member);
      int draw = random.nextInt(1000) < changed ? random.nextInt(4) : -1;
      if (draw != 0) {
        ((draw < 0 ? votes : draw > 1) ? voters : learners).add(member);
      }
    }
    for (int more = random.nextInt(3); more > 0 && given < lastReplica; more--) {
      (random.nextInt(4) > 0 ? voters : learners).add(new ReplicaId(++given));
    }
    if (!voters.isEmpty()) {
      views.add(new View(view.index(), view.members(), new Configuration(voters, learners)));
    }
  }
}

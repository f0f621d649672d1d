package org.raftactors.testkit.simulation.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Draws when other members are wanted: never in most schedules, and often in the others. */
final class MemberPlans {

  /** One schedule in so many changes its members. */
  private static final int SHARE = 4;

  private static final int PLANS_MAX = 24;

  private MemberPlans() {}

  static List<Fault> draw(Parameters parameters, SplittableRandom random) {
    List<Fault> plans = new ArrayList<>();
    if (random.nextInt(SHARE) != 0) {
      return plans;
    }
    long timeout = parameters.settings().electionTimeoutMin();
    long interval = 1 + (random.nextLong(8 * timeout) >> random.nextInt(5));
    long patience = timeout / 32 + (random.nextLong(timeout) >> random.nextInt(5));
    long at = random.nextLong(2 * timeout);
    while (at < parameters.length() && plans.size() < PLANS_MAX) {
      plans.add(new Fault(at, Fault.Kind.MEMBERS, Fault.LEADER, patience, random.nextLong()));
      at += 1 + random.nextLong(2 * interval);
    }
    return plans;
  }
}

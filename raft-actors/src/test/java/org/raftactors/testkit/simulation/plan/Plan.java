package org.raftactors.testkit.simulation.plan;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;

/**
 * All that is decided before a schedule runs. Any part of the lists can be taken out: what remains
 * happens as before, as far as it does not depend on that.
 *
 * @param seed of everything that is not decided here: delays, losses, time-outs
 * @param parameters the shape
 * @param faults in the order of their times
 * @param operations in the order of their times
 * @param sleeps true if idle replicas sleep
 * @param losesDisks true if a crash may destroy the disk of its replica
 */
public record Plan(
    long seed,
    Parameters parameters,
    List<Fault> faults,
    List<Operation> operations,
    boolean sleeps,
    boolean losesDisks) {

  /**
   * Keeps the lists as they are.
   *
   * @param seed of everything that is not decided here
   * @param parameters the shape
   * @param faults in the order of their times
   * @param operations in the order of their times
   * @param sleeps true if idle replicas sleep
   * @param losesDisks true if a crash may destroy the disk of its replica
   */
  public Plan {
    faults = List.copyOf(faults);
    operations = List.copyOf(operations);
  }

  /**
   * Draws a schedule. One in three has reads with leases and tokens.
   *
   * @param seed the same gives the same
   * @return the plan
   */
  public static Plan draw(long seed) {
    Plan plain = drawPlain(seed);
    Plan awake =
        new Seeds(seed).generator(Seeds.READ_LEVELS).nextInt(3) == 0
            ? plain.withCheapReads()
            : plain;
    return new Seeds(seed).generator(Seeds.SLEEP).nextInt(4) == 0 ? awake.withSleep() : awake;
  }

  /**
   * Draws a schedule without leases and tokens.
   *
   * @param seed the same gives the same
   * @return the plan
   */
  public static Plan drawPlain(long seed) {
    Seeds seeds = new Seeds(seed);
    Parameters parameters =
        Swarm.draw(seeds.generator(Seeds.PARAMETERS), seeds.generator(Seeds.SNAPSHOTS));
    List<Fault> faults = new ArrayList<>(Nemesis.draw(parameters, seeds.generator(Seeds.NEMESIS)));
    faults.addAll(MemberPlans.draw(parameters, seeds.generator(Seeds.MEMBERS)));
    faults.sort(Comparator.comparingLong(Fault::at));
    return new Plan(
        seed,
        parameters,
        faults,
        Workload.draw(parameters, seeds.generator(Seeds.WORKLOAD)),
        false,
        false);
  }

  /** {@return the same schedule with leases, and with reads that use them or tokens} */
  public Plan withCheapReads() {
    return CheapReads.addTo(this, new Seeds(seed).generator(Seeds.READ_LEVELS).split());
  }

  /** {@return true if members change} */
  public boolean changesMembers() {
    return faults.stream().anyMatch(fault -> fault.kind() == Fault.Kind.MEMBERS);
  }

  /**
   * The same seed and shape with other lists.
   *
   * @param newFaults a part of the faults
   * @param newOperations a part of the operations
   * @return a smaller plan
   */
  public Plan with(List<Fault> newFaults, List<Operation> newOperations) {
    return new Plan(seed, parameters, newFaults, newOperations, sleeps, losesDisks);
  }

  /**
   * The same seed and lists with another shape.
   *
   * @param newParameters a smaller shape
   * @return the plan
   */
  public Plan with(Parameters newParameters) {
    return new Plan(seed, newParameters, faults, operations, sleeps, losesDisks);
  }

  /**
   * {@return the same with replicas that sleep, and with pauses of the clients in which they can}
   */
  public Plan withSleep() {
    long span = parameters.settings().electionTimeoutMin();
    List<Operation> bursts = operations.stream().filter(each -> each.at() / span % 4 == 2).toList();
    return new Plan(seed, parameters, faults, bursts, true, losesDisks);
  }

  /** {@return the same for a group, whose members are fixed and awake, and may lose their disks} */
  public Plan withLostDisks() {
    SplittableRandom random = new Seeds(seed).generator(Seeds.FURTHER_CRASHES);
    long timeout = parameters.settings().electionTimeoutMin();
    List<Fault> more = new ArrayList<>(faults);
    more.removeIf(fault -> fault.kind() == Fault.Kind.MEMBERS);
    for (long at = random.nextLong(2 * timeout);
        at < parameters.length();
        at += 1 + (random.nextLong(8 * timeout) >> random.nextInt(4))) {
      long down = 1 + (random.nextLong(timeout) >> random.nextInt(8));
      more.add(new Fault(at, Fault.Kind.CRASH, random.nextInt(parameters.replicas()), down, 0));
    }
    more.sort(Comparator.comparingLong(Fault::at));
    return new Plan(seed, parameters, more, operations, false, true);
  }
}

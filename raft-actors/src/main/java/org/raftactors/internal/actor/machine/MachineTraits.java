package org.raftactors.internal.actor.machine;

import org.apache.pekko.annotation.InternalApi;
import org.raftactors.KeyRange;
import org.raftactors.StateMachine;

/**
 * Answers of a state machine that hold for all of its instances, asked once at a start.
 *
 * @param takesBatches see {@link StateMachine#supportsAtomicBatches()}
 * @param divisible see {@link StateMachine#isDivisible()}
 * @param ownStorage see {@link StateMachine#hasOwnStorage()}
 * @param rebuildable see {@link StateMachine#isRebuildable()}
 * @param completesResults true if {@code endBatch} may change the results of its commands
 * @param timeless see {@link Timeless}
 */
@InternalApi
public record MachineTraits(
    boolean takesBatches,
    boolean divisible,
    boolean ownStorage,
    boolean rebuildable,
    boolean completesResults,
    boolean timeless) {

  public static MachineTraits of(StateMachine<?, ?, ?> machine) {
    return new MachineTraits(
        machine.supportsAtomicBatches(),
        machine.isDivisible()
            && overrides(machine, "split", KeyRange.class)
            && (overrides(machine, "merge", StateMachine.class)
                || overrides(machine, "merge", StateMachine.class, KeyRange.class)),
        machine.hasOwnStorage(),
        machine.hasOwnStorage() && machine.isRebuildable(),
        !(machine instanceof FinalResults)
            && (overrides(machine, "endBatch", long.class)
                || overrides(machine, "endBatch", long.class, byte[].class)),
        Timeless.is(machine));
  }

  /** Tells whether a state machine has any use for its key range. */
  public static boolean takesKeyRange(StateMachine<?, ?, ?> machine) {
    return overrides(machine, "onKeyRange", KeyRange.class);
  }

  /** The defaults throw, and would stop every replica at an entry that is committed. */
  private static boolean overrides(
      StateMachine<?, ?, ?> machine, String name, Class<?>... parameters) {
    try {
      return machine.getClass().getMethod(name, parameters).getDeclaringClass()
          != StateMachine.class;
    } catch (NoSuchMethodException e) {
      return true; // renamed by an obfuscator
    }
  }
}

package org.raftactors.actor;

import org.raftactors.KeyRange;
import org.raftactors.StateMachine;

/**
 * Answers of a state machine that hold for all of its instances, asked once at a start.
 *
 * @param takesBatches see {@link StateMachine#supportsAtomicBatches()}
 * @param divisible see {@link StateMachine#isDivisible()}
 * @param ownStorage see {@link StateMachine#hasOwnStorage()}
 */
record MachineTraits(boolean takesBatches, boolean divisible, boolean ownStorage) {

  static MachineTraits of(StateMachine<?, ?, ?> machine) {
    return new MachineTraits(
        machine.supportsAtomicBatches(),
        machine.isDivisible()
            && overrides(machine, "split", KeyRange.class)
            && overrides(machine, "merge", StateMachine.class),
        machine.hasOwnStorage());
  }

  /** The defaults throw, and would stop every replica at an entry that is committed. */
  private static boolean overrides(StateMachine<?, ?, ?> machine, String name, Class<?> parameter) {
    try {
      return machine.getClass().getMethod(name, parameter).getDeclaringClass()
          != StateMachine.class;
    } catch (NoSuchMethodException e) {
      return true; // renamed by an obfuscator
    }
  }
}

package org.raftactors.actor;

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
        machine.supportsAtomicBatches(), machine.isDivisible(), machine.hasOwnStorage());
  }
}

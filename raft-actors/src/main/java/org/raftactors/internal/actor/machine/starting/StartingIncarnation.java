package org.raftactors.internal.actor.machine.starting;

import org.jspecify.annotations.Nullable;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.StartLimiter;
import org.raftactors.internal.actor.machine.Tenancy;
import org.raftactors.internal.support.monitoring.ReplicaMonitor;

/** The parts of a replica's incarnation that the start of its state machine uses. */
public interface StartingIncarnation<C, Q, R> {

  ReplicaBlueprint<C, Q, R> blueprint();

  ReplicaMonitor monitor();

  JournalReader journalReader();

  Tenancy tenancy();

  StartLimiter.Start start();

  StateMachineRecovery.@Nullable Pause pause();
}

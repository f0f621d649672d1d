package org.raftactors.internal.actor.machine.host;

import java.util.Map;
import java.util.OptionalLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.RaftPartition;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.StartLimiter;
import org.raftactors.internal.actor.machine.Tenancy;
import org.raftactors.internal.actor.machine.starting.JournalReader;
import org.raftactors.internal.actor.machine.starting.StartingIncarnation;
import org.raftactors.internal.actor.machine.starting.StateMachineRecovery;
import org.raftactors.internal.support.monitoring.ReplicaMonitor;

/**
 * All that the parent gives to one incarnation of a replica.
 *
 * @param blueprint of the replica
 * @param monitor takes its figures and events
 * @param journalReader of its journal
 * @param tenancy of this incarnation, left by the parent at last
 * @param start told how far the start is
 * @param parent told when the replica has recovered
 * @param host awaits the state machine; belongs to the parent, which tells when it is gone
 * @param peers the parents of the other replicas
 * @param deferredSince monotonic time from which its start was deferred; empty if it was not
 * @param pause the wait before its state machine starts; null if there is none
 */
public record Incarnation<C, Q, R>(
    ReplicaBlueprint<C, Q, R> blueprint,
    ReplicaMonitor monitor,
    JournalReader journalReader,
    Tenancy tenancy,
    StartLimiter.Start start,
    ActorRef<RaftPartition.Command> parent,
    ActorRef<HostMessage> host,
    Map<ReplicaId, ActorRef<RaftPartition.Command>> peers,
    OptionalLong deferredSince,
    StateMachineRecovery.@Nullable Pause pause)
    implements StartingIncarnation<C, Q, R> {}

package org.raftactors.internal.actor;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.raftactors.RaftPartition;
import org.raftactors.Role;
import org.raftactors.SnapshotResult;
import org.raftactors.TakeSnapshot;
import org.raftactors.internal.actor.log.LogReaders;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.answering.CoreAnswers;
import org.raftactors.internal.actor.machine.host.HostMessage;
import org.raftactors.internal.actor.machine.host.Incarnation;
import org.raftactors.internal.actor.machine.starting.RecoveredStateMachine;
import org.raftactors.internal.actor.machine.starting.StateMachineRecovery;
import org.raftactors.internal.actor.shared.Peers;
import org.raftactors.internal.commands.snapshot.Reservation;
import org.raftactors.internal.commands.snapshot.SnapshotEvent;
import org.raftactors.internal.commands.snapshot.SnapshotInfo;
import org.raftactors.internal.commands.snapshot.SnapshotPolicy;
import org.raftactors.internal.commands.snapshot.SnapshotSender;
import org.raftactors.internal.commands.snapshot.Snapshots;
import org.raftactors.internal.core.Effect;
import org.raftactors.internal.core.LogRetention;
import org.raftactors.internal.core.MachineCondition;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.core.write.Written;
import org.raftactors.internal.support.codec.PeerMessage;
import org.raftactors.internal.support.codec.SnapshotMessage;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.monitoring.ReplicaMonitor;

/**
 * Starts the snapshot work that the core wants, and tells the core the results: {@link
 * SnapshotChildren} take, send and receive, and the state machine's host installs. Runs in the
 * replica's actor; decides nothing about the log.
 *
 * <p>Nothing here is durable: files are before the core hears of them, and what a crash cuts short
 * is begun again by the next incarnation, or by the leader. Who asked for a snapshot is answered
 * when this ends, if not before.
 */
final class SnapshotCoordinator {

  /** Requests for snapshots that may wait at once: they are rare, and share what they get. */
  private static final int MAX_ASKED = 1_000;

  private final ActorContext<RaftPartition.Command> context;
  private final ReplicaBlueprint<?, ?, ?> blueprint;
  private final RaftCore core;
  private final Peers peers;
  private final LogReaders readers;
  private final SnapshotReports reports;
  private final ReplicaMonitor monitor;
  private final ActorRef<HostMessage> host;
  private final Map<Long, TakeSnapshot> asked = new LinkedHashMap<>();
  private SnapshotEvent.@Nullable Receiving progress;
  private @Nullable SnapshotInfo newest;
  private @Nullable Shortage shortage;
  private long lastAsked;
  private long savedGeneration;
  private volatile long ledTerm = -1;

  /** Lowest index of a snapshot with exactly-once state that this incarnation has received. */
  private long exactlyOnceFrom = Long.MAX_VALUE;

  /** Null until the snapshots are open. */
  private @Nullable Snapshots snapshots;

  private @Nullable SnapshotChildren children;

  SnapshotCoordinator(
      ActorContext<RaftPartition.Command> context,
      Incarnation<?, ?, ?> incarnation,
      RaftCore core,
      Peers peers,
      LogReaders readers) {
    this.context = context;
    this.blueprint = incarnation.blueprint();
    this.core = core;
    this.peers = peers;
    this.readers = readers;
    this.host = incarnation.host();
    this.monitor = incarnation.monitor();
    this.reports = new SnapshotReports(blueprint.label(), incarnation.monitor());
  }

  /** The snapshots are open: they are this one's to close, unless the replica has ended. */
  void opened(StateMachineRecovery<?, ?, ?> recovery) {
    Snapshots taken = recovery.takeSnapshots();
    if (taken != null) {
      snapshots = taken;
      children = new SnapshotChildren(context, blueprint, taken, host);
    }
  }

  /** Progress of receiving a snapshot, null if none is being received. */
  SnapshotEvent.@Nullable Receiving progress() {
    return progress;
  }

  /** Returns 0 without a snapshot. The core knows none if the state began from its own storage. */
  long newestIndex() {
    return newest == null ? 0 : newest.position().index();
  }

  /** Generation of the newest snapshot, 0 if none is known. */
  long savedGeneration() {
    return savedGeneration;
  }

  /** Looks at the room for the log now and then. */
  void watchRoom(long now) {
    if (snapshots == null) {
      return;
    }
    boolean hasRoom = blueprint.logStore().hasRoom(context.getSystem());
    children().hasRoom(hasRoom);
    if (hasRoom) {
      endShortage();
    } else if (shortage == null) {
      shortage = new Shortage(now, this::notVerified);
    }
  }

  private void notVerified(Throwable failure) {
    monitor
        .failures()
        .warn("{} keeps its older snapshots on a full disk", blueprint.label(), failure);
    children().takeAnyway();
  }

  /** Returns the time of the next {@link #makeRoom}, which a sleeping replica needs, too. */
  long nextDeadline() {
    return shortage == null ? Long.MAX_VALUE : shortage.nextLook();
  }

  /** Gives up what is optional, if the disk is short of room. */
  void makeRoom(DurableState durable, long now) {
    watchRoom(now);
    if (shortage == null || snapshots == null || !shortage.looks(now)) {
      return;
    }
    LogRetention usual = blueprint.settings().logRetention();
    long logBytes =
        durable.writtenBytes()
            - durable.sequence().bytesBefore(durable.base().position().index() + 1);
    if (newest != null
        && newest.position().index() <= core.appliedIndex()
        && logBytes + newest.sizeBytes() >= SnapshotPolicy.worthFreeing(usual)
        && shortage.reliesOn(newest, snapshots, blueprint.limits(context.getSystem()), now)) {
      compact(shortage.retention(usual, now), newest, newest.position().index(), durable, now);
    }
  }

  private void endShortage() {
    if (shortage != null) {
      shortage.end();
      shortage = null;
    }
  }

  void send(Effect.SendSnapshot effect) {
    ActorRef<RaftPartition.Command> way = peers.stable(effect.to());
    if (way == null) {
      notSent(effect, "its place is unknown");
    } else if (!peers.reads(effect.to(), FormatLevel.BASE_PEER)) {
      // Otherwise a sender would read the whole file for a replica that is down.
      notSent(effect, "it has not answered a heartbeat yet, or its release is too old");
    } else if (children == null) {
      notSent(effect, "the snapshots here are not open yet");
    } else if (!children.send(
        new SnapshotSender.Order(effect.to(), way, effect.atLeastIndex(), effect.term()))) {
      notSent(effect, "that of an earlier term has not ended yet");
    }
  }

  private void notSent(Effect.SendSnapshot effect, String why) {
    context.getSelf().tell(new SnapshotEvent.SendEnded(effect.to(), effect.term(), 0, false, why));
  }

  /**
   * Somebody wants a snapshot, of what is applied here or, confirmed by the leader first, of what
   * is committed.
   */
  void asked(TakeSnapshot request, long now) {
    if (core.machine().condition(now) == MachineCondition.STARTING) {
      CoreAnswers.notTaken(
          request, SnapshotResult.Reason.RESTORING, "its state machine is not there yet");
    } else if (request.upToDate()) {
      core.reads().read(request, now); // and then take()
    } else {
      take(request);
    }
  }

  void reserve(Reservation reservation, long now) {
    TakeSnapshot request = TakeSnapshot.asItIs(reservation.replyTo());
    if (core.machine().condition(now) == MachineCondition.STARTING) {
      asked(request, now);
    } else {
      asked.put(++lastAsked, request);
      children().reserve(lastAsked, reservation);
    }
  }

  /** All that the snapshot must include was handed over to the host. */
  void take(TakeSnapshot request) {
    if (asked.size() >= MAX_ASKED) {
      CoreAnswers.notTaken(
          request, SnapshotResult.Reason.OVERLOADED, asked.size() + " have asked for a snapshot");
    } else {
      asked.put(++lastAsked, request);
      children().request(lastAsked);
    }
  }

  /** Stops sending when leadership ends: snapshots of an old term are of no use. */
  void leads(boolean leads, long term) {
    ledTerm = leads ? term : -1;
    if (!leads && children != null) {
      children.stopSending();
    }
  }

  /** Tells any thread the term in which this replica leads, or -1. */
  long ledTerm() {
    return ledTerm;
  }

  /** Has the state machine take over a snapshot that was received; ends with an event. */
  void install(Effect.InstallSnapshot effect) {
    Snapshots received = Objects.requireNonNull(snapshots, "the snapshots are not open");
    host.tell(new HostMessage.Install(received, effect.base().position()));
  }

  /** Those who take, send and receive, of which there is need only once the snapshots are open. */
  private SnapshotChildren children() {
    return Objects.requireNonNull(children, "the snapshots are not open");
  }

  /**
   * An offer goes to the receiver, unless this replica has all that the snapshot holds. One whose
   * state machine is still to come has that in its log, or will ask for it.
   */
  void offered(SnapshotMessage message, long now) {
    if (message.body() instanceof SnapshotMessage.Offer offer
        && message.to().equals(blueprint.spec().self())
        && message.group() == PeerMessage.group(blueprint.spec())) {
      MachineCondition condition = core.machine().condition(now);
      boolean stateIsHere =
          condition == MachineCondition.STARTING
              || (condition != MachineCondition.MISSING
                  && core.appliedIndex() >= core.log().base().position().index());
      if (stateIsHere && core.commitIndex() >= offer.position().index()) {
        end(message, offer, SnapshotMessage.Outcome.DELIVERED);
      } else if (children == null) {
        end(message, offer, SnapshotMessage.Outcome.BUSY);
      } else {
        children.offered(message);
      }
    }
  }

  private static void end(
      SnapshotMessage message, SnapshotMessage.Offer offer, SnapshotMessage.Outcome outcome) {
    SnapshotMessage.Body end = new SnapshotMessage.Ended(offer.file(), outcome);
    offer.sender().tell(new SnapshotMessage(message.group(), message.to(), message.from(), end));
  }

  /**
   * Tells the core what happened.
   *
   * @param event the event
   * @param durable durable state of the log
   * @param now monotonic nanoseconds
   * @throws IllegalStateException if the replica cannot go on without a fresh start
   */
  void happened(SnapshotEvent event, DurableState durable, long now) {
    reports.happened(event);
    if (event instanceof SnapshotEvent.Saved saved) {
      saved(saved.snapshot(), saved.oldestRetainedIndex(), durable, now);
    } else if (event instanceof SnapshotEvent.Requested requested) {
      TakeSnapshot request = asked.remove(requested.number());
      if (request != null) {
        request.replyTo().tell(requested.result());
      }
    } else if (event instanceof SnapshotEvent.NoneToSend none) {
      if (leadsIn(none.term())) {
        children().takeAnyway(); // the core will want it again
      }
    } else if (event instanceof SnapshotEvent.SendEnded ended) {
      sendEnded(ended, now);
    } else if (event instanceof SnapshotEvent.Receiving receiving) {
      progress = receiving;
      children().inTerm(core.hardState().term());
    } else if (event instanceof SnapshotEvent.Received received) {
      progress = null;
      SnapshotInfo info = received.snapshot();
      if (info.hosted()) {
        exactlyOnceFrom = Math.min(exactlyOnceFrom, info.position().index());
      }
      core.snapshots()
          .received(received.term(), info.header().base(), info.header().timestampMillis(), now);
    } else if (event instanceof SnapshotEvent.ReceiveFailed) {
      progress = null;
    } else if (event instanceof SnapshotEvent.Installed installed) {
      core.snapshots().installed(installed.snapshot().position().index(), now);
      saved(installed.snapshot(), installed.snapshot().position().index(), durable, now);
    } else if (event instanceof SnapshotEvent.InstallFailed failed) {
      // The next incarnation takes an older one, or asks the leader for another.
      throw new IllegalStateException(
          blueprint.label()
              + " cannot install the snapshot at "
              + failed.index()
              + ": "
              + failed.reason());
    }
  }

  private boolean leadsIn(long term) {
    return core.role() == Role.LEADER && core.hardState().term() == term;
  }

  private void sendEnded(SnapshotEvent.SendEnded ended, long now) {
    if (children != null) {
      children.ended(ended);
    }
    core.snapshots().sent(ended.to(), ended.term(), ended.index(), ended.delivered(), now);
  }

  /**
   * A snapshot is in the store and in use.
   *
   * @param info which one
   * @param oldestRetained the index of the oldest that is kept beside it
   * @param durable durable state of the log
   * @param now monotonic nanoseconds
   */
  void saved(SnapshotInfo info, long oldestRetained, DurableState durable, long now) {
    compact(blueprint.settings().logRetention(), info, oldestRetained, durable, now);
    Fence fence = info.header().base().configuration().fence();
    if (fence.generation() >= savedGeneration) {
      savedGeneration = fence.generation();
      blueprint.reshapeWatch().saved(fence);
    }
    // Also while the base stays: it never passes the oldest of those that are kept.
    children().prune(core.appliedIndex());
  }

  /** Cuts the log up to the oldest snapshot. It keeps no tail, but followers and readers count. */
  void cutTo(SnapshotInfo oldest, DurableState durable, long now) {
    LogRetention usual = blueprint.settings().logRetention();
    var withoutTail = new LogRetention(0, 0, usual.followersBytes(), usual.readersBytes());
    long index = oldest.position().index();
    compact(
        withoutTail,
        newest != null && newest.position().index() > index ? newest : oldest,
        index,
        durable,
        now);
  }

  private void compact(
      LogRetention retention,
      SnapshotInfo info,
      long oldestRetained,
      DurableState durable,
      long now) {
    newest = info;
    readers.noteSnapshot();
    long heldFrom = Math.max(readers.keptFrom(now), retention.readersFrom(durable));
    core.snapshots()
        .saved(
            retention
                .afterSaving(info.header().base(), info.sizeBytes(), oldestRetained, durable)
                .keepingFrom(heldFrom),
            now);
  }

  /** The state machine has begun, perhaps with a snapshot: does what a crash cut short. */
  void restored(RecoveredStateMachine.Outcome<?, ?, ?> outcome, DurableState durable, long now) {
    SnapshotInfo snapshot = outcome.snapshot();
    if (snapshot != null) {
      saved(snapshot, outcome.oldestKept(), durable, now);
    } else if (outcome.newest() != null) {
      newest = outcome.newest();
      readers.noteSnapshot();
    }
  }

  /**
   * Notes in an event that its base has exactly-once state: a start must know if the file is lost.
   */
  Written marked(Written event, DurableState durable) {
    boolean hosted =
        event.base().position().index() >= exactlyOnceFrom
            || durable.mayHaveExactlyOnceState(event.base());
    return hosted ? event.onExactlyOnceBase() : event;
  }

  /** The log stands durably on a later base: older snapshots may go. */
  void baseMoved() {
    children().prune(core.appliedIndex());
  }

  /** The replica has stopped, and so have the children. */
  void close() {
    endShortage();
    asked
        .values()
        .forEach(
            request ->
                CoreAnswers.notTaken(
                    request, SnapshotResult.Reason.UNAVAILABLE, "the replica has stopped"));
    asked.clear();
    if (snapshots != null) {
      StateMachineRecovery.close(snapshots, blueprint.label());
    }
  }
}

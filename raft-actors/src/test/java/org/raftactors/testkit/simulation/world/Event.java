package org.raftactors.testkit.simulation.world;

import org.jspecify.annotations.Nullable;

/** Something that will happen. */
final class Event {

  /** Kinds of events. */
  enum Kind {
    /** A message of another replica arrives. */
    MESSAGE,
    /** A client's request arrives. */
    REQUEST,
    /** A replica's message to itself: write what gathered. */
    WRITE_NEXT,
    /** The disk has done a write. */
    WRITE_DONE,
    /** The state machine takes the next from its queue. */
    MACHINE,
    /** The state machine has told the replica how far it is. */
    APPLIED,
    /** Entries were read back. */
    FETCHED,
    /** Sender and receiver of a snapshot talk to each other. */
    POST,
    /** A replica's message to itself that says what to do. */
    STEP,
    /** The disk has done something with a file, also if the process is paused. */
    FILE,
    /** A replica's timer. */
    TICK,
    /** A replica starts. */
    START,
    /** A paused process goes on. */
    RESUME,
    /** A controller asks for other members. */
    MEMBERS,
    /** A controller or a node acts on a view of the system partition. */
    CONTROL,
    /** A client does something, or gives up. */
    CLIENT,
    /** An answer arrives at a client. */
    ANSWER,
    /** A fault begins. */
    FAULT,
    /** A fault ends. */
    FAULT_END
  }

  final Kind kind;
  final int node;

  /** Sender of a message, or incarnation of the replica that the event is for. */
  final int from;

  /** Number of a timer, a write or a client's turn, or the index that was applied. */
  final long number;

  final @Nullable Object payload;

  Event(Kind kind, int node, int from, long number, @Nullable Object payload) {
    this.kind = kind;
    this.node = node;
    this.from = from;
    this.number = number;
    this.payload = payload;
  }
}

package org.raftactors.journal.internal.machine;

/** An order of changes by their stamps. The codes are part of the stored format. */
public enum Index {
  /** Events, under each of their tags. */
  EVENTS_BY_TAG('t'),
  /** Events, under the entity type of their id. */
  EVENTS_BY_TYPE('y'),
  /** Ids, at the stamp of their first append, under the empty name. */
  EVENT_IDS('n'),
  /** The newest revision of each durable state, under its tags. */
  STATES_BY_TAG('T'),
  /** The newest revision of each durable state, under the entity type of its id. */
  STATES_BY_TYPE('Y'),
  /** Ids of durable states, at the stamp of their first revision, under the empty name. */
  STATE_IDS('N');

  final char code;

  Index(char code) {
    this.code = code;
  }

  public boolean isOfEvents() {
    return this == EVENTS_BY_TAG || this == EVENTS_BY_TYPE;
  }

  /** Tells whether each write of an entity moves its one entry to the end of this index. */
  public boolean isOfStates() {
    return this == STATES_BY_TAG || this == STATES_BY_TYPE;
  }

  static Index read(In in) {
    long code = in.number();
    for (Index index : values()) {
      if (index.code == code) {
        return index;
      }
    }
    throw new IllegalArgumentException("its index is unknown to this release");
  }
}

package org.raftactors.internal.support.codec;

/** An undamaged message of a type that only later releases know. It can be left out. */
public final class UnknownTypeException extends DecodeException {

  private static final long serialVersionUID = 1L;

  UnknownTypeException(int type) {
    super("message between replicas of type " + type + ", which only a later release knows");
  }
}

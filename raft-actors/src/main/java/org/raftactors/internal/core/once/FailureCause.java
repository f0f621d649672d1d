package org.raftactors.internal.core.once;

import org.jspecify.annotations.Nullable;

/**
 * The reasons, other than a key of another partition, for which a committed command has no effect.
 * The formats have one field for both kinds of reasons, which holds the position of the key or the
 * code of a cause.
 */
public enum FailureCause {
  MESSAGE_BACKLOG_FULL(0x4261636b6c6f6721L),
  COMMAND_FAILED(0x4974546872657721L),
  KEY_SUSPENDED(0x53757370656e6421L),
  COMMAND_UNREADABLE(0x4e6f745265616421L),
  MESSAGE_TOO_LARGE(0x546f6f4c61726765L);

  final long code;

  FailureCause(long code) {
    this.code = code;
  }

  /** Returns null if the field holds the position of a key. */
  static @Nullable FailureCause of(long field) {
    for (FailureCause cause : values()) {
      if (cause.code == field) {
        return cause;
      }
    }
    return null;
  }
}

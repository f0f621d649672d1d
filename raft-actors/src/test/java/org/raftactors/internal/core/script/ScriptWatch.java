package org.raftactors.internal.core.script;

import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.sleep.Asleep;
import org.raftactors.internal.core.sleep.SleepWatch;

/** The node of a scripted replica: it believes what the script says, and wakes nobody by itself. */
final class ScriptWatch implements SleepWatch {
  final Set<ReplicaId> absent = new TreeSet<>();
  final Set<ReplicaId> older = new TreeSet<>();
  boolean crowded;
  private long sleepAfter;

  void allow(long idleNanos) {
    sleepAfter = idleNanos;
  }

  boolean isAllowed() {
    return sleepAfter > 0;
  }

  @Override
  public long sleepAfter() {
    return sleepAfter;
  }

  @Override
  public boolean knowsSleep(ReplicaId member) {
    return !older.contains(member);
  }

  @Override
  public boolean isAbsent(ReplicaId member) {
    return absent.contains(member);
  }

  @Override
  public boolean isCrowded() {
    return crowded;
  }

  @Override
  public void changed(@Nullable Asleep asleep) {
    throw new UnsupportedOperationException("scripts ask the core");
  }

  static String describe(ScriptReplica replica) {
    Asleep asleep = replica.core().asleep();
    if (asleep == null) {
      return replica.id() + " is awake";
    }
    return replica.id()
        + " sleeps at "
        + asleep.lastIndex()
        + " with "
        + asleep.partners()
        + (asleep.absent().isEmpty() ? "" : " without " + asleep.absent());
  }
}

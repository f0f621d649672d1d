package org.raftactors.internal.commands.stream;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;

/**
 * The effects of contiguous entries.
 *
 * @param end position of the last entry, with or without effect
 * @param effects the entries that gave commands to the state machine, or changed the key range
 */
public record AppliedRange(LogPosition end, List<FollowedEntry> effects) {

  /**
   * Unpacks entries, up to the first whose effect is not known.
   *
   * @param log of the replica
   * @param entries applied and contiguous
   * @param outcomes true to add the outcomes
   * @return null if not even the effect of the first is known
   */
  public static @Nullable AppliedRange of(
      FollowedLog log, List<LogEntry> entries, boolean outcomes) {
    List<FollowedEntry> effects = new ArrayList<>(entries.size());
    LogEntry last = null;
    for (LogEntry entry : entries) {
      FollowedEntry effect = log.effectOf(entry);
      if (effect == null) {
        break;
      }
      if (!effect.commands().isEmpty() || effect.change().isPresent()) {
        effects.add(outcomes ? effect.with(FollowedOutcomes.of(entry)) : effect);
      }
      last = entry;
    }
    return last == null ? null : new AppliedRange(last.position(), effects);
  }
}

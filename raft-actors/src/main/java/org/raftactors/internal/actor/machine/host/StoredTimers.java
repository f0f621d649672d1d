package org.raftactors.internal.actor.machine.host;

import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.raftactors.internal.commands.apply.ExactlyOnceState;
import org.raftactors.internal.commands.post.StoredCommands;
import org.raftactors.internal.core.once.DeferredCommands;

/** The pending timers and open tickets of a replica, which keep only digests of their keys. */
record StoredTimers(ExactlyOnceState state) implements StoredCommands {

  @Override
  public List<Item> after(byte[] place) {
    return first(place, false).stream().toList();
  }

  @Override
  public Optional<Item> at(byte[] place) {
    return first(place, true).filter(item -> Arrays.equals(item.place(), place));
  }

  @Override
  public boolean takeNews() {
    return state.hasDeferred();
  }

  private Optional<Item> first(byte[] place, boolean inclusive) {
    return Optional.ofNullable(state.deferredFrom(place, inclusive))
        .map(it -> new Item(it.place(), it.body().commands(), Optional.empty(), () -> words(it)));
  }

  private static String words(DeferredCommands found) {
    return "the command of a %s of the key at position %s, which %s at %s"
        .formatted(
            found.isTimer() ? "timer" : "ticket",
            HexFormat.of().toHexDigits(found.position()),
            found.isTimer() ? "is due" : "expires",
            Instant.ofEpochMilli(found.dueMillis()));
  }
}

package org.raftactors.internal.actor.machine.applying;

import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.post.Letter;

/**
 * The {@link ApplyContext} of one command of an exactly-once entry.
 *
 * @param entry the entry
 * @param generation in force there
 * @param owned tells the keys of the partition there
 * @param type the name of the command's type, or the empty text
 * @param letter names both keys if the command is a message
 * @param placeInEntry of the command, from 0
 * @param randomness gives the generator for each call of {@link #random}
 * @param ofEntry gathers what the commands of the entry have written
 */
record ExactlyOnceContext(
    LogEntry entry,
    long generation,
    Predicate<String> owned,
    String type,
    @Nullable Letter letter,
    int placeInEntry,
    int commandsInEntry,
    Supplier<RandomGenerator> randomness,
    EntryContext ofEntry)
    implements BatchContext {

  @Override
  public long index() {
    return entry.index();
  }

  @Override
  public long term() {
    return entry.term();
  }

  @Override
  public boolean owns(String key) {
    return owned.test(key);
  }

  @Override
  public Instant timestamp() {
    ofEntry.noteToldTime();
    return Instant.ofEpochMilli(entry.timestampMillis());
  }

  @Override
  public long entryMillis() {
    return entry.timestampMillis();
  }

  @Override
  public RandomGenerator random() {
    return randomness.get();
  }

  @Override
  public Optional<String> typeName() {
    return Optional.of(type).filter(name -> !name.isEmpty());
  }

  @Override
  public Optional<String> sender() {
    return Optional.ofNullable(letter).map(Letter::from);
  }

  @Override
  public Optional<String> target() {
    return Optional.ofNullable(letter).map(Letter::to);
  }

  @Override
  public boolean isDirect() {
    return letter != null && letter.number() == 0;
  }

  @Override
  public void wrote(long hash) {
    ofEntry.wrote(hash);
  }

  @Override
  public boolean holds(long bytes) {
    return ofEntry.holds(bytes);
  }

  @Override
  public @Nullable WriteBehind writeBehind() {
    return ofEntry.writeBehind();
  }

  @Override
  public OptionalLong evaluatedAfter() {
    return ofEntry.evaluatedAfter();
  }
}

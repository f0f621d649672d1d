package org.raftactors.internal.actor.machine.applying;

import java.time.Instant;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.PartitionId;
import org.raftactors.internal.commands.apply.WriteDigest;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.support.util.Hashes;

/** The {@link ApplyContext} of one entry after the other. */
public final class EntryContext implements BatchContext {

  private final long partition;
  private final long generation;
  private final Predicate<String> owned;
  private final BatchBudget.Share batch;
  private @Nullable WriteBehind writeBehind;
  private LogEntry entry;
  private boolean reported;
  private long written;
  private boolean toldTime;
  private OptionalLong evaluatedAfter = OptionalLong.empty();

  /**
   * The context of a first entry, in a partition that owns every key.
   *
   * @param partition the partition
   * @param first the entry
   */
  public EntryContext(PartitionId partition, LogEntry first) {
    this(partition, Fence.INITIAL.generation(), key -> true, first);
  }

  /**
   * The same in any generation.
   *
   * @param partition the partition
   * @param generation in force at the entry
   * @param owned tells the keys of the partition in that generation
   * @param first the entry
   */
  public EntryContext(
      PartitionId partition, long generation, Predicate<String> owned, LogEntry first) {
    this(partition, generation, owned, first, BatchBudget.withoutNode());
  }

  /** The same for a caller that ends its batch when the given share is full. */
  public EntryContext(
      PartitionId partition,
      long generation,
      Predicate<String> owned,
      LogEntry first,
      BatchBudget.Share batch) {
    this.batch = batch;
    this.owned = owned;
    this.generation = generation;
    this.partition = partition.value();
    this.entry = first;
  }

  public EntryContext with(WriteBehind ofReplica) {
    writeBehind = ofReplica;
    return this;
  }

  @Override
  public @Nullable WriteBehind writeBehind() {
    return writeBehind;
  }

  public EntryContext at(LogEntry next) {
    entry = next;
    reported = false;
    written = 0;
    toldTime = false;
    return this;
  }

  /** Tells the state machine that the present entry is applied from its record, until the end. */
  void beginRecord(int placeInRound) {
    evaluatedAfter = OptionalLong.of(entry.index() - placeInRound - 1);
  }

  void endRecord() {
    evaluatedAfter = OptionalLong.empty();
  }

  @Override
  public OptionalLong evaluatedAfter() {
    return evaluatedAfter;
  }

  @Override
  public void wrote(long hash) {
    reported = true;
    written = WriteDigest.mix(written, hash);
  }

  @Override
  public boolean holds(long bytes) {
    return batch.holdRows(bytes);
  }

  /** True if a command of this entry has reported its writes. */
  public boolean hasReported() {
    return reported;
  }

  /** The hash over all that the commands of this entry have reported. */
  long written() {
    return written;
  }

  @Override
  public long index() {
    return entry.index();
  }

  @Override
  public long term() {
    return entry.term();
  }

  @Override
  public long generation() {
    return generation;
  }

  @Override
  public boolean owns(String key) {
    return owned.test(key);
  }

  @Override
  public Instant timestamp() {
    return Instant.ofEpochMilli(entry.timestampMillis());
  }

  void noteToldTime() {
    toldTime = true;
  }

  /** True if a command has asked the context from {@link #of} for the time of this entry. */
  public boolean hasToldTime() {
    return toldTime;
  }

  /**
   * Java fixes the algorithm of {@link Random} for all releases, which it does not for the newer
   * generators; and the replicas of a partition need not run the same release.
   */
  @Override
  public RandomGenerator random() {
    return new Random(seed());
  }

  /** The context of one command of an exactly-once entry. */
  public ApplyContext of(Body body, int place) {
    return of(body, place, randomnessAt(place));
  }

  /** The same with other random numbers, for a command that no replica runs again. */
  public ApplyContext of(Body body, int place, Supplier<RandomGenerator> randomness) {
    String type = body.commands().get(place).type();
    Letter letter = body.packet() == null ? null : body.packet().letters().get(place);
    int count = body.commands().size();
    return new ExactlyOnceContext(
        entry, generation, owned, type, letter, place, count, randomness, this);
  }

  /**
   * The context of a direct message. Nobody knows yet whether another follows, so it is the last.
   */
  public BatchContext of(Letter message, int place, Supplier<RandomGenerator> randomness) {
    return new ExactlyOnceContext(
        entry, generation, owned, "", message, place, place + 1, randomness, this);
  }

  /** The same with numbers that follow from its place. */
  public BatchContext of(Letter message, int place) {
    return of(message, place, randomnessAt(place));
  }

  private Supplier<RandomGenerator> randomnessAt(int place) {
    long seed = place == 0 ? seed() : mix(seed() ^ place);
    return () -> new Random(seed);
  }

  private long seed() {
    return mix(mix(mix(partition) ^ entry.term()) ^ entry.index());
  }

  private static long mix(long value) {
    return Hashes.splitMix(value + Hashes.GOLDEN_GAMMA);
  }
}

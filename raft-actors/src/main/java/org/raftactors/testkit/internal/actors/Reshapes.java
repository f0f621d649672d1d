package org.raftactors.testkit.internal.actors;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.KeyRange;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.support.monitoring.ReturnedNull;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.testkit.internal.actors.Shares.Origin;

/**
 * Applies the log of a run once more, and splits and merges the state between its commands, with
 * the calls that a replica makes. The parts tile the key space at all times; {@link Shares} judges
 * them.
 */
final class Reshapes<C, Q, R> {

  /** Mean number of splits and merges in a run. Each check applies the log up to there again. */
  private static final int PER_RUN = 16;

  private static final int MAX_PARTS = 4;
  private static final KeySpace SPACE = States.ALL_KEYS.space();

  private record Part<C, Q, R>(KeyRange range, StateMachine<C, Q, R> machine) {}

  private final Shares<C, Q, R, ?> shares;
  private final RandomGenerator random;
  private final @Nullable OfflineStorage<C, Q, R> storage;
  private final Trace trace;
  private final Findings findings;

  /** In the order of their ranges. */
  private final List<Part<C, Q, R>> parts = new ArrayList<>();

  private final List<StateMachine<C, Q, R>> open = new ArrayList<>();
  private LogPosition position = new LogPosition(1, 1);
  private String step = "the start";

  Reshapes(Shares<C, Q, R, ?> shares, RandomGenerator random, Trace trace, Findings findings) {
    this.shares = shares;
    this.random = random;
    this.storage = shares.storage(random);
    this.trace = trace;
    this.findings = findings;
  }

  void replay(Collection<AppliedLog.Entry> log) {
    try {
      StateMachine<C, Q, R> whole = fresh();
      whole.onKeyRange(States.ALL_KEYS);
      parts.add(new Part<>(States.ALL_KEYS, whole));
      if (whole.isDivisible()) {
        applyAll(List.copyOf(log));
      } else {
        violated("isDivisible() is false: no cluster would split this state machine");
      }
    } catch (KeyNotOwnedException e) {
      shares.violated(step + " fails with " + e);
    } catch (IOException | RuntimeException | AssertionError e) {
      violated(step + " fails with " + e);
    } finally {
      open.forEach(States::close);
    }
  }

  private void applyAll(List<AppliedLog.Entry> log) throws IOException {
    long[] positions = log.stream().map(shares::keyOf).mapToLong(SPACE::position).toArray();
    for (int i = 0; i <= log.size() && !findings.isViolated(); i++) {
      while (random.nextInt(log.size() + 1 + PER_RUN) < PER_RUN && !findings.isViolated()) {
        if (storage != null && random.nextInt(5) == 0) {
          restart(storage);
        } else if (random.nextInt(1, MAX_PARTS) < parts.size()) {
          merge(random.nextInt(parts.size() - 1));
        } else {
          split(boundaryAmong(positions));
        }
      }
      if (i < log.size() && !findings.isViolated()) {
        AppliedLog.Entry entry = log.get(i);
        step = "the command at index " + entry.index();
        position = new LogPosition(entry.index(), entry.term());
        Part<C, Q, R> owner = parts.get(placeOf(positions[i]));
        shares.apply(owner.machine(), owner.range(), entry);
      }
    }
    while (parts.size() > 1 && !findings.isViolated()) {
      merge(0);
    }
  }

  /** Right at a key or right behind it, where a comparison that is off by one shows. */
  private long boundaryAmong(long[] positions) {
    return positions.length == 0
        ? random.nextLong()
        : positions[random.nextInt(positions.length)] + random.nextInt(2);
  }

  private int placeOf(long keyPosition) {
    int place = 0;
    while (!parts.get(place).range().contains(keyPosition)) {
      place++;
    }
    return place;
  }

  @SuppressWarnings("ReferenceEquality") // instances, not states
  private void split(long boundary) throws IOException {
    int place = placeOf(boundary);
    KeyRange whole = parts.get(place).range();
    if (boundary == whole.first()) {
      return;
    }
    StateMachine<C, Q, R> parent = parts.get(place).machine();
    KeyRange kept = new KeyRange(SPACE, whole.first(), boundary - 1);
    KeyRange moving = new KeyRange(SPACE, boundary, whole.last());
    begin("the split of " + moving + " from " + kept);
    shares.check(parent, whole, Origin.IN_USE);
    boolean isTemporary = parent.hasOwnStorage();
    StateMachine<C, Q, R> child = parent.split(moving);
    if (child == null || child == parent) {
      violated("split must return another instance");
      return;
    }
    open.add(child);
    if (!isTemporary) {
      child.onKeyRange(moving);
      shares.check(child, moving, Origin.CHILD);
    }
    boolean goesOnAtOnce = isTemporary && parent.isRebuildable();
    if (goesOnAtOnce) {
      endReshaping(parent, kept);
    }
    if (isTemporary || random.nextBoolean()) {
      child = restored(child, this::fresh);
      child.onKeyRange(moving);
      shares.check(child, moving, isTemporary ? Origin.CHILD : Origin.RESTORED);
    }
    if (!goesOnAtOnce) {
      endReshaping(parent, kept);
    }
    shares.check(parent, kept, Origin.PARENT);
    parts.set(place, new Part<>(kept, parent));
    parts.add(place + 1, new Part<>(moving, child));
  }

  /** Merges the part at a place with the next; either may survive. */
  private void merge(int place) throws IOException {
    KeyRange whole =
        new KeyRange(SPACE, parts.get(place).range().first(), parts.get(place + 1).range().last());
    Part<C, Q, R> source = parts.remove(place + random.nextInt(2));
    Part<C, Q, R> survivor = parts.get(place);
    begin("the merge of " + source.range() + " into " + survivor.range());
    shares.check(source.machine(), source.range(), Origin.IN_USE);
    shares.check(survivor.machine(), survivor.range(), Origin.IN_USE);
    StateMachine<C, Q, R> copy =
        restored(
            source.machine(),
            () ->
                storage == null
                    ? fresh()
                    : opened(storage.createTemporary(survivor.machine(), source.machine())));
    if (storage == null) { // A temporary instance need not answer queries.
      copy.onKeyRange(source.range());
      shares.check(copy, source.range(), Origin.RESTORED);
    }
    survivor.machine().merge(copy, source.range());
    close(copy);
    endReshaping(survivor.machine(), whole);
    if (storage != null) {
      storage.discard(source.machine());
    }
    shares.check(survivor.machine(), whole, Origin.SURVIVOR);
    parts.set(place, new Part<>(whole, survivor.machine()));
  }

  private void endReshaping(StateMachine<C, Q, R> machine, KeyRange range) {
    machine.onKeyRange(range);
    machine.endBatch(position.index());
  }

  /** After an orderly restart, each part must find its state in the storage. */
  private void restart(OfflineStorage<C, Q, R> shared) {
    begin("the restart of the storage");
    parts.forEach(part -> close(part.machine()));
    shared.restart();
    parts.replaceAll(part -> new Part<>(part.range(), opened(shared.reopen(part.machine()))));
    for (Part<C, Q, R> part : parts) {
      part.machine().onKeyRange(part.range());
      shares.check(part.machine(), part.range(), Origin.RESTARTED);
    }
  }

  private StateMachine<C, Q, R> fresh() {
    return opened(storage == null ? shares.fresh() : storage.create());
  }

  /** Closes an instance, and returns an empty instance that has restored its snapshot. */
  private StateMachine<C, Q, R> restored(
      StateMachine<C, Q, R> machine, Supplier<StateMachine<C, Q, R>> empty) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (SnapshotView view = ReturnedNull.checkView(machine.snapshot())) {
      view.writeTo(bytes);
    }
    close(machine);
    StateMachine<C, Q, R> copy = empty.get();
    copy.restore(
        new RoundTrip.Kept(
            position.index(), position.term(), new ByteArrayInputStream(bytes.toByteArray())));
    return copy;
  }

  private StateMachine<C, Q, R> opened(StateMachine<C, Q, R> machine) {
    open.add(machine);
    return machine;
  }

  @SuppressWarnings("ReferenceEquality") // instances, not states
  private void close(StateMachine<C, Q, R> machine) {
    open.removeIf(each -> each == machine);
    States.close(machine);
  }

  private void begin(String what) {
    step = what + " behind index " + position.index();
    trace.add("replay", step);
  }

  private void violated(String what) {
    findings.violated(Checks.SPLITS_AND_MERGES, what);
  }
}

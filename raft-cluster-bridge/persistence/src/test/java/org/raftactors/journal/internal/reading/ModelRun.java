package org.raftactors.journal.internal.reading;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.raftactors.journal.internal.machine.Index;
import org.raftactors.journal.internal.machine.Stamps;
import org.raftactors.journal.internal.machine.Stored;
import org.raftactors.journal.internal.reading.ModelWriter.Written;
import org.raftactors.journal.internal.reading.SlicesCursor.Extent;

/**
 * One random run of the real queries in two processes, over the real state machine. It has lagging
 * replicas, old maps, lost and doubled commands, splits, merges, skewed log times, deletions,
 * erasures, small buffers and consumers that crash. At its end the faults stop, and every query is
 * judged.
 */
public final class ModelRun {

  private static final int STEPS = 1500;
  private static final int[] SLICES = {0, 1, 200, 511, 512, 513, 800, 1023};
  private static final int[] CUTS = {1, 2, 201, 511, 512, 513, 700, 1023};
  private static final long[] SKEWS = {0, 0, -3, 3, -80, 80, 5000, -1_000_000_000_000L};
  private static final long[] BUFFERS = {500, 2_000, 8_000, 30_000, 1 << 20};
  private static final int LARGEST_EVENT = 40_000;
  private static final List<String> IDS =
      IntStream.range(0, 2 * SLICES.length)
          .mapToObj(i -> ModelPartitions.idIn(i < 13 ? "A" : "B", SLICES[i % SLICES.length], i / 8))
          .toList();

  /** A query, and the changes that it must and may emit. */
  private static final class Judged {
    final ModelReader reader = new ModelReader();
    Runnable restart = () -> {};
    Predicate<Written> selects = change -> true;
    boolean isLive;
    int mayFrom;
    int mustFrom;
    int mustTo = Integer.MAX_VALUE;
  }

  private final SplittableRandom random;
  private final ModelPartitions partitions = new ModelPartitions(2);
  private final ModelWriter writer = new ModelWriter(partitions);
  private final List<ModelProcess> processes = new ArrayList<>();
  private final List<Judged> queries = new ArrayList<>();
  private final List<ModelReader> toBeRefused = new ArrayList<>();
  private final long bufferBytes;
  private ModelReader currentOffset = new ModelReader();
  private int writtenBeforeCurrentOffset = -1;
  private long emitted;

  private ModelRun(long seed) {
    random = new SplittableRandom(seed);
    bufferBytes = BUFFERS[random.nextInt(BUFFERS.length)];
    processes.add(new ModelProcess(partitions, random, bufferBytes));
    processes.add(new ModelProcess(partitions, random, bufferBytes));
  }

  /** Gives the number of changes that were emitted, or throws an {@link AssertionError}. */
  public static long run(long seed) {
    ModelRun run = new ModelRun(seed);
    try {
      run.beginLive(0, 0);
      for (int i = 0; i < STEPS; i++) {
        run.step();
      }
      run.settle();
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + " (-Dqueries.seed=" + seed + ")", e);
    }
    return run.emitted;
  }

  private void step() {
    int choice = random.nextInt(1000);
    if (choice < 600) {
      any(processes).deliverOne();
    } else if (choice < 700) {
      pass(random.nextInt(4) == 0 ? 50 : random.nextInt(8));
    } else if (choice < 850) {
      any(queries).reader.take(random.nextInt(1, 8));
    } else if (choice < 910) {
      write();
    } else if (choice < 950) {
      any(processes).learnMap();
    } else if (choice < 975) {
      reshape();
    } else {
      beginOrRestart();
    }
    judgeThoseThatEnded();
    for (ModelProcess process : processes) {
      long allowed = bufferBytes + queries.size() * (LARGEST_EVENT + 200L);
      require(process.poll.bufferedBytes() <= allowed, "exceeded the buffer");
    }
  }

  private void pass(long millis) {
    partitions.pass(millis);
    processes.forEach(process -> process.pass(millis));
  }

  private void write() {
    int choice = random.nextInt(40);
    boolean isTagged = random.nextInt(10) < 7;
    if (choice == 0) {
      writer.deleteHalf(any(IDS));
    } else if (choice < 6) {
      writer.put(any(IDS), isTagged);
    } else if (choice == 20) {
      writer.erase(any(IDS));
    } else {
      int count = random.nextInt(1, choice < 12 ? 12 : 4);
      writer
          .append(any(IDS), count, isTagged, choice == 39 ? LARGEST_EVENT : 0)
          .filter(token -> random.nextBoolean())
          .ifPresent(any(processes).poll::wrote);
    }
  }

  private void reshape() {
    int place = random.nextInt(partitions.count());
    switch (random.nextInt(8)) {
      case 0, 1 -> partitions.split(CUTS[random.nextInt(CUTS.length)]);
      case 2 -> partitions.seal(place);
      case 3, 4, 5 -> partitions.endMerges(random);
      default -> partitions.skew(place, SKEWS[random.nextInt(SKEWS.length)]);
    }
  }

  private void beginOrRestart() {
    switch (queries.size() > 6 ? 0 : random.nextInt(12)) {
      case 4 -> beginLive(0, 0);
      case 5, 6, 7 -> beginCurrent();
      case 8, 9 -> beginEntity();
      case 10 -> askForCurrentOffset();
      case 11 -> {
        long ahead = Stamps.lastOffset(3 * Stamps.BEGINNING);
        toBeRefused.add(
            open(new ModelReader(), selection(), ahead, any(List.of(Extent.LIVE, Extent.CURRENT))));
      }
      default -> any(queries).restart.run();
    }
  }

  private Selection selection() {
    return switch (random.nextInt(6)) {
      case 0 -> new Selection(Index.STATES_BY_TAG, ModelWriter.TAG);
      case 1 -> new Selection(Index.EVENTS_BY_TYPE, "A", 1, 512);
      case 2 -> new Selection(Index.EVENTS_BY_TYPE, "A");
      default -> new Selection(Index.EVENTS_BY_TAG, ModelWriter.TAG);
    };
  }

  private ModelReader open(ModelReader reader, Selection selection, long offset, Extent extent) {
    SharedPoll poll = any(processes).poll;
    return reader.open(receiver -> new SlicesCursor(poll, selection, offset, extent, receiver));
  }

  // After a crash, a projection resumes from the offset of the last change that it has taken.
  private Judged begin(long offset, Extent extent) {
    Judged query = new Judged();
    Selection selection = selection();
    List<Stored> taken = query.reader.taken;
    query.isLive = extent == Extent.LIVE;
    query.selects = change -> change.isIn(selection);
    query.restart =
        () ->
            open(
                query.reader,
                selection,
                taken.isEmpty() ? offset : taken.get(taken.size() - 1).offset(),
                extent);
    query.restart.run();
    queries.add(query);
    return query;
  }

  private void beginLive(long offset, int mayFrom) {
    Judged query = begin(offset, Extent.LIVE);
    query.mayFrom = mayFrom;
    query.mustFrom = offset == 0 ? 0 : writer.written.size();
  }

  private void beginCurrent() {
    begin(0, Extent.CURRENT).mustTo = writer.written.size();
  }

  private void beginEntity() {
    Judged query = new Judged();
    String id = any(IDS);
    long from = random.nextInt(4);
    long to = random.nextBoolean() ? Long.MAX_VALUE : random.nextInt(12);
    SharedPoll poll = any(processes).poll;
    query.isLive = random.nextBoolean();
    query.mustTo = query.isLive ? Integer.MAX_VALUE : writer.written.size();
    query.selects =
        each ->
            !each.isState() && each.id().equals(id) && each.number() >= from && each.number() <= to;
    query.reader.open(receiver -> new EntityCursor(poll, id, from, to, query.isLive, receiver));
    queries.add(query);
  }

  private void askForCurrentOffset() {
    if (writtenBeforeCurrentOffset < 0) {
      writtenBeforeCurrentOffset = writer.written.size();
      currentOffset =
          open(new ModelReader(), new Selection(Index.EVENT_IDS, ""), 0, Extent.END_ONLY);
    }
  }

  private void judgeThoseThatEnded() {
    if (writtenBeforeCurrentOffset >= 0 && currentOffset.endedAt != null) {
      beginLive(currentOffset.endedAt, writtenBeforeCurrentOffset);
      writtenBeforeCurrentOffset = -1;
    }
    for (Judged query : List.copyOf(queries)) {
      require(query.reader.failure == null, "refused a good offset");
      if (query.reader.isDone()) {
        judge(query);
        queries.remove(query);
      }
    }
  }

  private void settle() {
    partitions.endMerges(random);
    for (ModelProcess process : processes) {
      process.isCalm = true;
      process.learnMap();
    }
    for (int quietRounds = 0; quietRounds < 8; quietRounds++) {
      pass(ModelProcess.INTERVAL_MILLIS);
      while (takeAll()) {
        quietRounds = 0;
      }
    }
    require(writtenBeforeCurrentOffset < 0, "waited for ever");
    for (Judged query : queries) {
      require(query.isLive, "waited for ever");
      judge(query);
    }
    for (ModelReader reader : toBeRefused) {
      require(reader.failure instanceof IllegalArgumentException, "took an offset above a clock");
    }
  }

  private boolean takeAll() {
    processes.forEach(ModelProcess::deliverAll);
    boolean hasTaken = false;
    for (Judged query : queries) {
      int before = query.reader.taken.size();
      query.reader.take(1000);
      processes.forEach(ModelProcess::deliverAll);
      hasTaken |= query.reader.taken.size() > before || !query.reader.batch.isEmpty();
      require(query.reader.taken.size() <= writer.written.size(), "repeated an event");
    }
    judgeThoseThatEnded();
    return hasTaken;
  }

  private void judge(Judged query) {
    Set<String> seen = new HashSet<>();
    Map<String, Long> numbers = new HashMap<>();
    long offset = 0;
    for (Stored change : query.reader.taken) {
      require(seen.add(change.id() + "#" + change.number()), "repeated an event");
      require(numbers.getOrDefault(change.id(), 0L) < change.number(), "reordered an entity");
      require(offset < change.offset(), "emitted an offset that does not rise");
      numbers.put(change.id(), change.number());
      offset = change.offset();
    }
    emitted += seen.size();
    for (Written change : writer.written) {
      if (query.selects.test(change) && change.order() >= query.mayFrom) {
        boolean wasSeen = seen.remove(change.id() + "#" + change.number());
        boolean isOwed = change.order() >= query.mustFrom && change.order() < query.mustTo;
        require(wasSeen || !isOwed || !writer.isStored(change), "skipped an event");
      }
    }
    require(seen.isEmpty(), "emitted an event that was not asked for");
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new AssertionError(otherwise);
    }
  }
}

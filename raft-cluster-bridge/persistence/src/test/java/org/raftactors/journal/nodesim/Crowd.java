package org.raftactors.journal.nodesim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.dispatch.Mailbox;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.Sink;
import org.raftactors.cluster.nodesim.faults.ProcessFault;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.resources.Heaps;
import org.raftactors.cluster.nodesim.resources.HeavyRun;
import org.raftactors.cluster.nodesim.resources.HeavySchedules;
import org.raftactors.cluster.nodesim.resources.Pool;
import org.raftactors.cluster.nodesim.resources.Scarcity;
import org.raftactors.cluster.nodesim.resources.SmallSteps;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.journal.internal.connection.JournalSettings;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.query.javadsl.RaftReadJournal;
import org.raftactors.journal.testing.Entity;

/**
 * The workload of the journal's heavy runs: entities whose histories exceed the bounds.
 *
 * <p>In a heavy run, 48 entities recover at once with slow event handlers, slow queries read all
 * events, and an entity deletes many events while a node is down.
 */
final class Crowd implements HeavyRun.Workload {

  enum Load implements Action {
    /** All entities recover at once in one process, with slow event handlers. */
    MANY_RECOVERIES,
    /** Queries read all events, and their consumers are slow. */
    SLOW_QUERIES,
    /** An entity deletes many events while a node is down, which then has to catch up. */
    LARGE_DELETION;

    @Override
    public boolean perform(Occasion on) {
      List<Machine> serving = on.site().serving();
      if (serving.isEmpty()) {
        return false;
      }
      Crowd crowd = on.site().part(Crowd.class);
      Caller at = on.oneOf(serving).process();
      on.say(this + " in " + at.process());
      switch (this) {
        case MANY_RECOVERIES -> crowd.recoverSlowly(on, at);
        case SLOW_QUERIES -> at.process().execute(() -> querySlowly(at));
        default -> crowd.delete(on, at);
      }
      on.site().part(Heaps.class).sampleAfter(300, 1_000, 3_000);
      return true;
    }
  }

  private static final int ENTITIES = 48;
  private static final int EVENTS = 10;
  private static final int EVENT_BYTES = 8 << 10;
  private static final int EVENTS_IN_A_WRITE = 5;
  private static final int PERMITS = 4;
  private static final int BUFFER_BYTES = 1 << 20;
  private static final int QUERIES = 6;
  private static final int DELETED_EVENTS = 600;
  private static final int DELETED_IN_A_STEP = 20;
  private static final String TAG = "crowd";

  private final Site site;
  private final World world;
  private int deletions;

  Crowd(Site site) {
    this.site = site;
    this.world = site.world();
    var unused = new Hosts(site);
    site.addPart(Crowd.class, this);
    site.part(SmallSteps.class).set(Command.Sweep.STEP.name(), DELETED_IN_A_STEP);
    site.part(SmallSteps.class).set(Command.DeleteEvents.MOST.name(), DELETED_IN_A_STEP);
    Heaps heaps = site.part(Heaps.class);
    heaps.allow(Pool.QUERIES, BUFFER_BYTES * 5 / 4);
    // The last entry of a batch may be a step of a deletion, or a write of events.
    heaps.allow(Pool.OPEN_BATCH, 64 << 10);
  }

  /** Replaces a schedule by a heavy schedule with the same journal, or else makes it scarcer. */
  static Schedule sometimesInsteadOf(Schedule usual) {
    if (!HeavySchedules.isDue(usual.seed())) {
      return Scarcity.tighten(usual);
    }
    Map<String, Object> settings = new TreeMap<>(usual.shape().settings());
    settings.keySet().removeIf(path -> path.startsWith("raft-actors.partition."));
    settings.put("pekko.persistence.max-concurrent-recoveries", PERMITS);
    settings.put(JournalSettings.PATH + ".query.buffer-size", BUFFER_BYTES);
    settings.put(JournalSettings.PATH + ".deadline", "20s");
    return HeavySchedules.draw(usual.seed(), settings, List.of(Load.values()));
  }

  @Override
  public void begin() {
    var event = new Tagged("-".repeat(EVENT_BYTES), Set.of(TAG));
    for (int i = 0; i < ENTITIES; i++) {
      var written =
          with(
              site.serving().get(0).process(),
              idOf(i),
              entity -> write(entity, event, EVENTS, EVENTS_IN_A_WRITE));
      if (!succeeds(written)) {
        world.fail("progress", idOf(i) + " cannot write, although there is no fault");
      }
    }
  }

  @Override
  public void demandService() {
    for (int i = 0; i < ENTITIES; i += 8) {
      String id = idOf(i);
      HeavyRun.demand(
          world,
          id + " recovers",
          () ->
              !site.serving().isEmpty() && succeeds(recover(site.serving().get(0).process(), id)));
    }
  }

  private CompletableFuture<Boolean> recover(Caller at, String id) {
    return with(
        at,
        id,
        entity ->
            entity
                .state()
                .thenAccept(
                    state -> {
                      world.count("recovery of the crowd");
                      if (state.size() != EVENTS) {
                        world.fail(
                            "durability",
                            id + " has " + state.size() + " of its " + EVENTS + " events");
                      }
                    }));
  }

  private void recoverSlowly(Occasion on, Caller at) {
    at.process().delayTasks(task -> isOfAnEntity(task) ? 100_000_000 : 0);
    on.endsWith(
        "the entities of " + at.process() + " are fast again",
        () -> at.process().delayTasks(task -> 0));
    for (int i = 0; i < ENTITIES; i++) {
      var unused = recover(at, idOf(i));
    }
  }

  private static boolean isOfAnEntity(Runnable task) {
    return task instanceof Mailbox mailbox
        && mailbox.hasMessages()
        && mailbox.actor().self().path().name().startsWith("entity");
  }

  private static void querySlowly(Caller at) {
    for (int i = 0; i < QUERIES && !at.isStopping(); i++) {
      var unused =
          PersistenceQuery.get(at.system())
              .getReadJournalFor(RaftReadJournal.class, JournalSettings.PATH + ".query")
              .eventsByTag(TAG, Offset.noOffset())
              .mapAsync(1, event -> at.process().timer(100_000_000).thenApply(done -> true))
              .take(50)
              .runWith(Sink.ignore(), at.system());
    }
  }

  private void delete(Occasion on, Caller at) {
    List<Machine> others = new ArrayList<>(site.serving());
    others.removeIf(each -> each.process().equals(at));
    if (others.size() >= 2) {
      ProcessFault.STOP.perform(new Occasion(site, on.oneOf(others), on.random(), on.ending()));
    }
    var event = new Tagged("-", Set.of("a", "b"));
    var unused =
        with(
            at,
            "deleting|" + ++deletions,
            entity ->
                write(entity, event, DELETED_EVENTS, 50)
                    .thenComposeAsync(done -> entity.deleteTo(DELETED_EVENTS), Runnable::run)
                    .thenRun(() -> world.count("large deletion")));
  }

  private static CompletionStage<?> write(Entity entity, Tagged event, int count, int atOnce) {
    CompletionStage<?> written = entity.state();
    for (int i = 0; i < count; i += atOnce) {
      written =
          written.thenCompose(done -> entity.persist(Collections.nCopies(atOnce, event).toArray()));
    }
    return written;
  }

  /** Runs calls on a new instance of an entity, stops it, and tells whether the calls succeeded. */
  private static CompletableFuture<Boolean> with(
      Caller at, String id, Function<Entity, CompletionStage<?>> calls) {
    return Hosts.in(
        at,
        () -> {
          Entity entity = new Entity(at.system(), id);
          return calls
              .apply(entity)
              .handle(
                  (result, failure) -> {
                    entity.stop();
                    return failure == null;
                  });
        });
  }

  private boolean succeeds(CompletableFuture<Boolean> call) {
    return world.runUntil(call::isDone, Duration.ofSeconds(30)) && call.join();
  }

  private static String idOf(int number) {
    return "crowd|" + number;
  }
}

package org.raftactors.cluster.internal.map.rollback;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.map.bootstrap.NodeIdentity;
import org.raftactors.cluster.internal.map.rollback.StoreNews.OtherRun;
import org.raftactors.cluster.internal.map.system.Whereabouts;

/**
 * Keeps a node from voting after its store has forgotten what it promised: nodes remember how far
 * the stores of the others were, and tell them. A state machine without I/O, clock or threads.
 *
 * <ul>
 *   <li><b>Asking</b>: no replica runs. It ends when a majority has said what it remembers, and the
 *       rest too or has kept silent for a while ({@link Inquiry}).
 *   <li><b>Running</b>: this start is durable in the store, and only then told. What is told is
 *       synced, so no crash makes a store fall behind it. After a long standstill of the process
 *       the others are asked again, and the replicas promise nothing until a majority has answered.
 *   <li><b>Forgotten</b>: another node remembers what this store does not hold. That is durable,
 *       too: the store never takes part again.
 * </ul>
 *
 * <p>A crash loses of what is remembered of others at most the batches of the last minute, never a
 * start: a new one is written down as soon as it is heard.
 */
public final class StoreMemory {

  private enum State {
    ASKING,
    RUNNING,
    FORGOTTEN,
    REFUSED
  }

  private static final long MINUTE = 60_000_000_000L;

  private final NodeIdentity own;
  private final OtherRun self;
  private final Supplier<OptionalLong> synced;
  private final RecentRuns recentRuns;
  private final Map<String, KnownMark> known = new TreeMap<>();
  private final Inquiry inquiry;
  private final TwinReports twinReports;
  private final Map<String, StoreMark> held = new HashMap<>();
  private final Set<String> objectedTo = new HashSet<>();
  private final List<MemoryOutput> outputs = new ArrayList<>();

  private State state = State.ASKING;
  private StoreHistory history = new StoreHistory(List.of());
  private final Holdings holdings = new Holdings();
  private String forgotten = "";
  private @Nullable NodeNotes writing;
  private boolean wanted;
  private boolean doubting;
  private boolean changed;
  private boolean urgent;
  private long writtenAt;

  /**
   * For one run of a node.
   *
   * @param own the node and its store
   * @param self this run and its address
   * @param patience nanoseconds for which the rest is waited for once a majority has answered
   * @param presence nanoseconds for which a run counts as present after a hello
   * @param synced gives the last batch that is synced, or nothing if the store does not sync
   */
  public StoreMemory(
      NodeIdentity own,
      OtherRun self,
      long patience,
      long presence,
      Supplier<OptionalLong> synced) {
    this.own = own;
    this.self = self;
    this.inquiry = new Inquiry(own, self.run(), patience);
    this.twinReports = new TwinReports(presence, inquiry);
    this.synced = synced;
    this.recentRuns = new RecentRuns(presence);
  }

  /**
   * Must come first.
   *
   * @param durable notes in the store
   * @param now monotonic nanoseconds
   * @return requests, to be carried out in order
   */
  public List<MemoryOutput> start(NodeNotes durable, long now) {
    inquiry.begin(now);
    writtenAt = now;
    if (durable.version() != NodeNotes.VERSION) {
      return refused(RollbackErrors.version(own, durable.version()));
    }
    history = new StoreHistory(durable.starts());
    holdings.load(durable);
    holdings.whereabouts().ifPresent(inquiry::among);
    durable.known().forEach(each -> known.put(each.node(), each));
    forgotten = durable.forgotten();
    return forgotten.isEmpty() ? taken() : refused(forgotten);
  }

  /** Memory about this node's replicas, and about where the others are. */
  public Holdings holdings() {
    return holdings;
  }

  /** Notes the nodes with which the cluster was created. They count until a map is known. */
  public void foundedBy(List<String> founders) {
    if (holdings.whereabouts().isEmpty() && founders.contains(own.node())) {
      inquiry.alsoAmong(founders);
    }
  }

  /** The cluster of this node may have other nodes than before. */
  public void follow(Whereabouts newest) {
    urgent |= holdings.follow(newest);
    holdings.whereabouts().ifPresent(inquiry::among);
  }

  /**
   * The node belongs to an active cluster: its replicas are to start.
   *
   * @param now monotonic nanoseconds
   * @return requests, to be carried out in order
   */
  public List<MemoryOutput> begin(long now) {
    wanted = true;
    return decided(now);
  }

  /**
   * A hello came from a node with the store that the cluster knows it by.
   *
   * @param from the node
   * @param store the id of its store
   * @param run the random number of its run
   * @param news statement of the node about stores, without which the hello does not count
   * @param now monotonic nanoseconds
   * @return requests, to be carried out in order
   */
  public List<MemoryOutput> heard(
      String from, String store, long run, Optional<StoreNews> news, long now) {
    if (isOver() || news.isEmpty()) {
      return taken();
    }
    StoreNews said = news.get();
    recentRuns.heard(from, new OtherRun(run, said.address()), now);
    said.known().ifPresent(mark -> compare(from, mark));
    boolean holds = remember(from, store, said);
    if (!isAlone(from, said, now) || !holds) {
      inquiry.object(from, now);
    } else if (inquiry.isAnsweredBy(said)) {
      inquiry.count(from);
    }
    return decided(now);
  }

  /** Tells whether a node should get an answer at once: it, or another run of it, has to stop. */
  public boolean objectsTo(String node, String address, long now) {
    return objectedTo.contains(node) || recentRuns.beside(node, address, now).isPresent();
  }

  /**
   * The process has stood still for long: another one may have gone on with a copy of its store, or
   * with the store itself. The replicas may promise nothing until a majority has been asked. To be
   * called once for each standstill: answers from before the last one do not count.
   *
   * @param now monotonic nanoseconds
   * @return requests, to be carried out in order
   */
  public List<MemoryOutput> doubt(long now) {
    if (!isOver()) {
      inquiry.repeat(now);
      doubting = true;
    }
    return decided(now);
  }

  /** True if hellos ask something, and should not be rare. */
  public boolean asks() {
    return state == State.ASKING || (doubting && !isOver());
  }

  /**
   * Time has passed.
   *
   * @param now monotonic nanoseconds
   * @return requests, to be carried out in order
   */
  public List<MemoryOutput> tick(long now) {
    changed |= holdings.takeChange();
    if (changed && state == State.RUNNING && now - writtenAt >= MINUTE) {
      urgent = true;
    }
    return decided(now);
  }

  /**
   * The notes of the last {@link MemoryOutput.Write} are durable.
   *
   * @param now monotonic nanoseconds
   * @return requests, to be carried out in order
   */
  public List<MemoryOutput> written(long now) {
    NodeNotes notes = writing;
    if (notes == null) {
      throw new IllegalStateException("nothing was being written");
    }
    writing = null;
    writtenAt = now;
    history = new StoreHistory(notes.starts());
    if (!notes.forgotten().isEmpty()) {
      return refused(notes.forgotten());
    } else if (state == State.FORGOTTEN) {
      write(history);
    } else if (state == State.ASKING && isStarted()) {
      state = State.RUNNING;
      outputs.add(new MemoryOutput.Begin());
    }
    return decided(now);
  }

  /**
   * The notes of the last {@link MemoryOutput.Write} may be durable or not. Nothing was decided on
   * their strength, so they are written again.
   *
   * @return requests, to be carried out in order
   */
  public List<MemoryOutput> notWritten() {
    NodeNotes notes = writing;
    if (notes != null) {
      outputs.add(new MemoryOutput.Write(notes));
    }
    return taken();
  }

  /** Has a running node write its urgent news now, or after the write that is under way. */
  public List<MemoryOutput> flush() {
    if (writing == null && state == State.RUNNING && urgent) {
      write(history);
    }
    return taken();
  }

  /**
   * The node stops.
   *
   * @return a last write, if there is something to write down
   */
  public List<MemoryOutput> stop() {
    if (writing == null && state == State.RUNNING && (changed || urgent)) {
      write(history);
    }
    return taken();
  }

  /** Has a running node write its notes at the next tick, unless it is writing them now. */
  public void rewrite() {
    urgent |= state == State.RUNNING && writing == null;
  }

  /** Tells whether something is being written. */
  public boolean isWriting() {
    return writing != null;
  }

  /**
   * Writes what to tell a node.
   *
   * @param to the node
   * @param address of its actor system
   * @param answered the question of its hello that is being answered, 0 if none is
   * @param now monotonic nanoseconds
   * @return the news
   */
  public StoreNews news(String to, String address, long answered, long now) {
    return new StoreNews(
        self.address(),
        state == State.RUNNING && isStarted() ? history.told() : List.of(),
        synced.get().orElse(0),
        Optional.ofNullable(known.get(to)),
        recentRuns.beside(to, address, now),
        Optional.ofNullable(held.get(to)),
        asks() ? inquiry.question() : Inquiry.NONE,
        answered);
  }

  /** The nodes that the replicas wait for before they start, in words; empty if they do not. */
  public String waitsFor() {
    if (state != State.ASKING || !wanted || inquiry.silent().isEmpty()) {
      return "";
    }
    return RollbackErrors.asking(inquiry.silent());
  }

  /** Compares what another node remembers of this store with what is there. */
  private void compare(String from, KnownMark mark) {
    if (!mark.store().equals(own.store())) {
      return;
    }
    if (history.holds(mark.mark(), synced.get().orElse(Long.MAX_VALUE))) {
      held.put(from, mark.mark());
    } else {
      halt(RollbackErrors.forgotten(own, self, from, mark, history.mark(synced.get().orElse(0))));
    }
  }

  private void halt(String reason) {
    state = State.FORGOTTEN;
    forgotten = reason;
    outputs.add(new MemoryOutput.Halt(reason));
    if (writing == null) {
      write(history);
    }
  }

  /** Keeps the furthest mark of another node's store, unless that store does not hold the last. */
  private boolean remember(String from, String store, StoreNews news) {
    StoreHistory theirs = new StoreHistory(news.starts());
    Optional<StoreMark> mark = theirs.mark(news.batch());
    if (mark.isEmpty()) {
      return true;
    }
    KnownMark before = known.get(from);
    if (before != null
        && !theirs.reachesBackTo(before.mark())
        && !news.held().equals(Optional.of(before.mark()))) {
      return true; // only that node can tell, once it has heard what is remembered here
    }
    if (before != null && !theirs.holds(before.mark(), news.batch())) {
      objectedTo.add(from);
      outputs.add(new MemoryOutput.Warn(from, RollbackErrors.forgotThere(own, before, news, mark)));
      return false;
    }
    objectedTo.remove(from);
    KnownMark now = new KnownMark(from, store, mark.get(), news.address());
    known.put(from, now);
    changed |= !now.equals(before);
    urgent |= before == null || before.mark().start() != now.mark().start();
    return true;
  }

  /** Notes for how many nanoseconds another node counts a run as present after a hello. */
  public void allowForPresence(long nanos) {
    twinReports.allowForPresence(nanos);
  }

  /** Before this run has promised anything, it gives way to another one that speaks. */
  private boolean isAlone(String from, StoreNews news, long now) {
    Optional<OtherRun> other = news.other().filter(each -> each.run() != self.run());
    if (!asks() || other.isEmpty()) {
      twinReports.withdraw(from);
      return true;
    }
    if (state != State.ASKING) {
      return false; // it has promised things, so one of the two has forgotten some
    }
    if (twinReports.prove(from, news, now)) {
      state = State.REFUSED;
      outputs.add(new MemoryOutput.Refuse(RollbackErrors.twin(own, self, from, other.get())));
    }
    return false;
  }

  private List<MemoryOutput> decided(long now) {
    if (doubting && !isOver() && inquiry.isOver(now)) {
      doubting = false;
      outputs.add(new MemoryOutput.GoOn());
    }
    if (writing != null || isOver()) {
      return taken();
    }
    if (state == State.ASKING && wanted) {
      if (inquiry.isOver(now)) {
        begin();
      }
    } else if (urgent) {
      write(history);
    }
    return taken();
  }

  /** Without syncs a power failure may lose the end of the store, so it tells nobody of a start. */
  private void begin() {
    OptionalLong batch = synced.get();
    if (batch.isPresent()) {
      write(history.startedBy(self.run(), batch.getAsLong()));
    } else {
      state = State.RUNNING;
      outputs.add(new MemoryOutput.Begin());
    }
  }

  private boolean isStarted() {
    return history.isLast(self.run());
  }

  private boolean isOver() {
    return state == State.FORGOTTEN || state == State.REFUSED;
  }

  private void write(StoreHistory starts) {
    changed = false;
    urgent = false;
    writing =
        new NodeNotes(
            NodeNotes.VERSION,
            starts.starts(),
            List.copyOf(known.values()),
            holdings.begun().seen(),
            holdings.begun().notYet(),
            forgotten,
            holdings.begun().noted(),
            holdings.whereabouts());
    outputs.add(new MemoryOutput.Write(writing));
  }

  private List<MemoryOutput> refused(String reason) {
    state = State.REFUSED;
    outputs.add(new MemoryOutput.Refuse(reason));
    return taken();
  }

  private List<MemoryOutput> taken() {
    List<MemoryOutput> taken = List.copyOf(outputs);
    outputs.clear();
    return taken;
  }
}

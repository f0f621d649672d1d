package org.raftactors.internal.core.once;

import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Decide;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Fire;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Plain;
import org.raftactors.internal.core.once.Outcome.Kind;

/**
 * Lanes, request ids, tickets and timers of one replica. It sees every committed entry in the order
 * of the log, and decides which commands reach the state machine.
 *
 * <p>It belongs to the thread that applies entries. It is durable as the {@link ExactlyOnceImage}
 * in a snapshot; after a crash, that and the entries behind it give the same decisions again. The
 * bounds decide outcomes, so they are part of the entry format and no settings.
 */
public final class ExactlyOnceTable {

  /** Greatest distance of a request's number from the floor of its lane. */
  public static final int WINDOW = 4_096;

  /** Greatest number of open lanes. */
  public static final int MAX_LANES = 16_384;

  /** Greatest number of closed lanes: all that two partitions can have open when they merge. */
  public static final int MAX_CLOSED_LANES = 2 * MAX_LANES;

  /** Greatest number of request ids, with those of calls that set or cancel a timer. */
  public static final int MAX_IDS = 262_144;

  /** Greatest number of tickets that are open, or whose outcome is kept. */
  public static final int MAX_TICKETS = 65_536;

  /** Greatest number of pending timers. */
  public static final int MAX_TIMERS = 65_536;

  /** Greatest size of the commands of all open tickets, and of those of all pending timers. */
  public static final long MAX_DEFERRED_BYTES = 64L << 20;

  /**
   * Greatest step of the table's clock between two entries, so that a leap of time ages little.
   * Only a {@linkplain Envelope quiet entry} makes a longer step.
   */
  public static final long MAX_STEP_MILLIS = 10_000;

  /**
   * The state machine, as the table sees it.
   *
   * @param <X> its failure
   */
  @FunctionalInterface
  public interface Machine<X extends Exception> {
    /**
     * Applies the commands of an entry.
     *
     * @param entry an entry with at least one command
     * @return the encoded result, which nobody changes afterwards; null if it is lost
     * @throws X if the commands are not applied. The table keeps no record of them, and may see
     *     later entries only if every replica has thrown
     * @throws EntryRefused if the commands have no effect on any replica; the table goes on
     */
    byte @Nullable [] apply(ExactlyOnceEntry entry) throws X;
  }

  private final long partition;
  private final long keptResultBytes;
  private Skipped skipped;

  /** Null while there is no lane, id, ticket or timer. */
  private @Nullable TableState state;

  /** Null unless {@link #takeResultChanges} was called in this generation. */
  private @Nullable ResultChanges changes;

  /**
   * Makes an empty table.
   *
   * @param partition the partition, as the ids of its lanes name it
   * @param keptResultBytes memory for results, beyond which large and old results are lost
   */
  public ExactlyOnceTable(long partition, long keptResultBytes) {
    this(partition, keptResultBytes, null, Skipped.NONE);
  }

  ExactlyOnceTable(
      long partition, long keptResultBytes, @Nullable TableState state, Skipped skipped) {
    this.partition = partition;
    this.keptResultBytes = keptResultBytes;
    this.state = state;
    this.skipped = skipped;
  }

  /**
   * Moves the time to an entry that is no exactly-once entry. None may be left out.
   *
   * @param timestampMillis the time of that entry
   */
  public void pass(long timestampMillis) {
    pass(timestampMillis, 0);
  }

  private void pass(long timestampMillis, long quietMillis) {
    if (state != null && state.pass(timestampMillis, quietMillis) && state.isEmpty()) {
      state = null;
    }
  }

  /**
   * Applies an exactly-once entry. A malformed one only moves the time.
   *
   * @param <X> the failure of the machine
   * @param entry the next entry, which is not {@linkplain ExactlyOnceEntry#isNewer of a later
   *     release}
   * @param machine called at most once
   * @return the answer for its proposer
   * @throws X if the machine does
   */
  public <X extends Exception> Outcome apply(LogEntry entry, Machine<X> machine) throws X {
    return apply(entry, EntryFormat.readOrNull(entry.payload()), Step.BARE, machine);
  }

  /** The same for an entry whose request has been read, with the {@link Recorded#idSlot}. */
  public <X extends Exception> Outcome apply(
      LogEntry entry, @Nullable Envelope read, int idSlot, Machine<X> machine) throws X {
    pass(entry.timestampMillis(), read == null ? 0 : read.quietMillis());
    if (read == null) {
      return Outcome.of(Kind.MALFORMED);
    }
    ExactlyOnceEntry hosted = read.entry();
    if (hosted instanceof Plain) {
      Outcome outcome =
          hosted.body().isEmpty()
              ? Outcome.of(Kind.ABSENT)
              : new Step<>(entry, 0, read, idSlot, machine).apply();
      if (outcome.isRefusal()) {
        skip(entry);
      }
      return outcome;
    }
    TableState used =
        state != null ? state : new TableState(partition, keptResultBytes, entry.timestampMillis());
    used.results.noteIn(changes);
    Step<X> step = new Step<>(entry, used.clock(), read, idSlot, machine);
    Outcome outcome = used.decide(hosted, step);
    state = used.isEmpty() ? null : used;
    if (step.wasSkipped()) {
      skip(entry);
    }
    return outcome;
  }

  /**
   * Notes that the commands of the present entry had no effect, so that readers leave them out. An
   * entry whose record shows that is not listed, so the table does not grow with failed and
   * repeated requests. No decision depends on the list, and replicas may differ in it.
   */
  public void skip(LogEntry entry) {
    long index = entry.index();
    if (skipped.indexes().highest() != index && !Recorded.showsNoEffect(entry)) {
      skipped = new Skipped(skipped.indexes().plus(index, index));
    }
  }

  /** Notes that the sections whose bits are set hold no request ids any more. */
  public void dropIds(int sections) {
    if (state != null) {
      state.sections.drop(sections);
      state = state.isEmpty() ? null : state;
    }
  }

  /** {@return the time until all request ids in rows may be dropped, or -1 if there are none} */
  public long idRowsMillis() {
    return state == null ? -1 : state.sections.longestMillis(state.clock());
  }

  /** {@return the age of the oldest request id in rows, or 0 if there are none} */
  public long idRowsAgeMillis() {
    return state == null ? 0 : state.sections.ageMillis(state.clock());
  }

  /** Begins the forecast for entries that follow at once, and all have the given time. */
  public Forecast forecast(long millis) {
    return new Forecast(state != null ? state : new TableState(partition, 0, millis), millis);
  }

  /**
   * Goes over an entry that a state machine with storage of its own has applied before. The records
   * are the same as then, and their results are lost.
   *
   * @param entry the next entry, of any kind
   */
  public void replay(LogEntry entry) {
    if (entry.kind() == EntryKind.HOSTED) {
      apply(entry, hosted -> null);
    } else {
      pass(entry.timestampMillis());
    }
  }

  /**
   * Begins a new generation with the same keys. The lanes only answer from now on. Like {@link
   * #split} and {@link #merge}, it follows the {@link #pass} of the entry that says so.
   */
  public void closeLanes() {
    become(Reshaping.part(rows(), position -> true));
  }

  /**
   * Closes the lanes, and gives away the results, ids, tickets and timers of some keys.
   *
   * @param child the partition that gets them
   * @param moves true for the positions of these keys
   * @return the child's table
   */
  public ExactlyOnceTable split(long child, LongPredicate moves) {
    ExactlyOnceImage.Rows rows = rows();
    ExactlyOnceTable other = new ExactlyOnceTable(child, keptResultBytes);
    other.become(Reshaping.part(rows, moves));
    become(Reshaping.part(rows, moves.negate()));
    return other;
  }

  /**
   * Closes the lanes, and takes over all of another table. Times to live go on with what was left.
   * The union may exceed the bounds on ids, tickets and timers: new ones are refused meanwhile.
   *
   * @param source the table of a sealed partition, as of its seal; not changed
   * @param timestampMillis the time of the entry that merges
   */
  public void merge(ExactlyOnceTable source, long timestampMillis) {
    become(Reshaping.union(rows(), source.rows(), timestampMillis));
  }

  private void become(ExactlyOnceImage.Rows rows) {
    state = TableState.of(partition, keptResultBytes, rows);
    changes = null;
  }

  /** {@return the changes of the kept results since the previous call} */
  public ResultChanges takeResultChanges() {
    ResultChanges taken = changes == null ? new ResultChanges(true) : changes;
    changes = new ResultChanges(false);
    if (state != null) {
      if (taken.fromNothing()) {
        state.results.listIn(taken);
      }
      state.results.noteIn(changes);
    }
    return taken;
  }

  private ExactlyOnceImage.Rows rows() {
    return state == null ? ExactlyOnceImage.Rows.NONE : state.rows();
  }

  /**
   * Puts the commands of an open ticket into its commit, before the leader appends that.
   *
   * @param decision as the client sent it
   * @return the decision for the log, which is smaller than the entry that prepared the ticket
   */
  public Decide complete(Decide decision) {
    Key key = new Key(decision.position(), decision.ticket());
    Deferred ticket = state == null || !decision.commit() ? null : state.tickets.open.get(key);
    Body body = ticket == null ? Body.NONE : ticket.body();
    return new Decide(decision.position(), decision.ticket(), decision.commit(), body);
  }

  /**
   * {@return time of the log at which the next timer is due, {@link Long#MAX_VALUE} without one}
   */
  public long nextDueMillis() {
    return state == null ? Long.MAX_VALUE : state.timers.nextDueMillis();
  }

  /**
   * {@return the entries that fire the timers that are due, earliest first}
   *
   * @param logMillis the present time of the log
   * @param maxCount greatest number of entries
   * @param maxBytes greatest size of their commands; the first entry may exceed it
   */
  public List<Fire> due(long logMillis, int maxCount, long maxBytes) {
    return state == null ? List.of() : state.timers.due(logMillis, maxCount, maxBytes);
  }

  /**
   * Drops large and old results beyond a bound. No decision depends on them.
   *
   * @param maxBytes bound on their encoded size
   * @return the encoded size of those that stay
   */
  public long trimResults(long maxBytes) {
    return state == null ? 0 : state.results.trim(maxBytes);
  }

  /** {@return the size of the table} */
  public TableUsage usage() {
    return state == null ? TableUsage.NONE : state.usage();
  }

  /** {@return an estimate of the table's memory, with its results and its skipped entries} */
  public long estimatedBytes() {
    long results = state == null ? 0 : state.results.encodedBytes();
    return usage().bytes() + results + 2L * Long.BYTES * skipped.indexes().count();
  }

  /** {@return the time until something expires} */
  public Expiry expiry() {
    return state == null ? Expiry.NONE : state.expiry();
  }

  /**
   * {@return true if a request retries one that is recorded here, or cancels a pending timer}
   *
   * @param request a request with an id, or one that prepares a ticket, or sets or cancels a timer
   */
  public boolean knows(Envelope request) {
    return state != null && state.knows(request.entry(), request.owner());
  }

  /**
   * Stops offering a timer as due, for a minute at most. The timer stays pending: it is in each
   * image, can be cancelled or replaced, and fires by the entry of another leader.
   *
   * @param timer as {@link #due} has given it
   */
  public void setAside(Fire timer) {
    if (state != null) {
      state.timers.setAside(timer);
    }
  }

  /** {@return true if a timer is pending or a ticket is open} */
  public boolean hasDeferred() {
    return state != null && state.timers.pending.size() + state.tickets.open.size() > 0;
  }

  /** Finds the first pending timer or open ticket from a place on; null if there is none. */
  public @Nullable DeferredCommands deferredFrom(byte[] place, boolean inclusive) {
    return state == null ? null : DeferredCommands.from(state, place, inclusive);
  }

  /** {@return the number of pending timers that were set aside} */
  public int timersAside() {
    return state == null ? 0 : state.timers.pending.sizeAside();
  }

  /** {@return the entries so far whose commands were not applied} */
  public Skipped skipped() {
    return skipped;
  }

  /**
   * Forgets skipped entries that have left the log.
   *
   * @param throughIndex the highest index that nobody can read at this replica any more
   */
  public void forgetSkipped(long throughIndex) {
    skipped = new Skipped(skipped.indexes().above(throughIndex));
  }

  /** {@return an immutable copy, which shares the bytes of results and commands} */
  public ExactlyOnceImage image() {
    return new ExactlyOnceImage(rows(), skipped.indexes());
  }
}

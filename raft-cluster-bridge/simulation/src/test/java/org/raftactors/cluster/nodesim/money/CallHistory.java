package org.raftactors.cluster.nodesim.money;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.nodesim.calls.Starts;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.state.Calls;

/**
 * Judges the calls of one cluster by the bookings of its accounts, and by what the provider has
 * seen. Only a committed call is attempted, always with the same id, and never after its deadline.
 * Its account gets either one outcome that the provider has given, or the command of the deadline.
 * It gets neither only after a null outcome or a cancellation. If an operator cancels a call with a
 * deadline, the account gets that command early, or an outcome that was given before. A restored or
 * recovered cluster attempts nothing until its own operator resumes the calls. No outcome arrives
 * that a handler has returned after an interrupt.
 */
public final class CallHistory {

  public static final String JUDGE = "calls";

  /** Counts the outcomes that have arrived. */
  public static final String ANSWERED = "calls: outcome arrived";

  /** Counts the commands of deadlines that have arrived. */
  public static final String EXPIRED = "calls: deadline arrived";

  /** Ends the counters of the calls that a restore or a recovery has brought. */
  public static final String INHERITED = " after a restore or recovery";

  /** Counts the outcomes that handlers have returned after the interrupts of a stop. */
  public static final String ANSWERED_IN_A_STOP = "calls: answer after the interrupt of a stop";

  /** Counts the commands of deadlines that an operator's cancellation has brought early. */
  public static final String CANCELLED = "calls: deadline arrived for a cancellation";

  private static final long NO_DEADLINE = Long.MAX_VALUE;

  /** The number of every answer after an interrupt. */
  private static final int INTERRUPTED = -1;

  /** A committed call. */
  public static final class Call {
    private final Order order;
    private final String id;
    private final long madeAtMillis;
    private final long deadline;

    /** The outcomes that may arrive. */
    private final Set<Order> answers = new HashSet<>();

    private @Nullable Booking cancellation;
    private @Nullable Booking end;
    private boolean isInherited;
    private boolean hasTakenEffect;
    private boolean hasNullOutcome;

    /** Whether the cluster has confirmed an operator's cancellation. */
    private boolean isEndedByOperator;

    /** Whether the first state had no row for this call any more. */
    private boolean wasGone;

    private int attempts;

    private Call(Order order, Booking made) {
      this.order = order;
      this.id = made.call();
      this.madeAtMillis = made.millis();
      this.deadline = order.cents() == 0 ? NO_DEADLINE : made.millis() + order.cents();
    }

    public Order order() {
      return order;
    }

    public String id() {
      return id;
    }

    public long madeAtMillis() {
      return madeAtMillis;
    }

    public boolean wasAttempted() {
      return attempts > 0;
    }

    public boolean wasAnswered() {
      return !answers.isEmpty();
    }

    /** Tells whether the call may still have its row. */
    boolean mayBePending() {
      return end == null && cancellation == null && !wasGone;
    }

    /** Tells whether the account or the provider must still hear of the call. */
    public boolean isOwed() {
      return end == null && cancellation == null && !hasNullOutcome;
    }

    @Override
    public String toString() {
      return order + " (id " + id + ", " + attempts + " attempts)";
    }
  }

  private final World world;

  /** The calls by the ids of their orders. */
  private final Map<String, Call> calls = new LinkedHashMap<>();

  /** The calls by their own ids, shared by all clusters that descend from one cluster. */
  private Map<String, Call> byId = new HashMap<>();

  /** The ids that were answered with null or cancelled silently, shared likewise. */
  private Set<String> answeredWithNull = new HashSet<>();

  /** The ids with deadlines that an operator has asked to cancel, shared likewise. */
  private Set<String> mayEndEarly = new HashSet<>();

  private final Map<String, Starts> starts = new HashMap<>();

  /** The ids of the calls whose outcomes each process has applied, by the name of the process. */
  private final Map<String, Set<String>> storedOutcomes = new HashMap<>();

  private boolean isInherited;
  private boolean isHeld;
  private boolean mayBeHeld;

  CallHistory(World world) {
    this.world = world;
  }

  /** A restored or recovered state must keep each call that its own bookings leave open. */
  void beginWith(Books books, CallHistory parent) {
    isInherited = true;
    isHeld = true;
    mayBeHeld = true;
    byId = parent.byId;
    answeredWithNull = parent.answeredWithNull;
    mayEndEarly = parent.mayEndEarly;
    books.bookings.values().forEach(all -> all.forEach(each -> follow(each, true)));
    for (Call call : calls.values()) {
      String account = call.order.account();
      List<Order> onTheirWay =
          books
              .pairs
              .getOrDefault(Money.nameOf(account, account), new Books.Numbers())
              .waiting
              .stream()
              .map(each -> Order.parse(each.command()))
              .filter(each -> each.id().equals(call.order.id()))
              .toList();
      call.answers.addAll(onTheirWay);
      call.isInherited = true;
      call.wasGone = !books.hasCall(call.order);
      if (call.wasGone && onTheirWay.isEmpty() && call.isOwed()) {
        call.hasNullOutcome = true;
        if (!answeredWithNull.contains(call.id)) {
          fail("a copy of the state has lost the call " + call);
        }
      } else if (!call.wasGone && (call.end != null || call.cancellation != null)) {
        fail("a copy of the state keeps the ended call " + call);
      }
    }
  }

  void booked(Booking booking) {
    follow(booking, false);
  }

  private void follow(Booking booking, boolean isInFirstState) {
    Order order = Order.parse(booking.command());
    if (order.kind() == Order.Kind.OUTCOME || order.kind() == Order.Kind.DEADLINE) {
      end(booking, order, isInFirstState);
    } else if (order.kind() == Order.Kind.CANCEL) {
      calls.values().stream()
          .filter(call -> call.id.equals(order.other()) && call.cancellation == null)
          .filter(call -> call.order.account().equals(order.account()))
          .forEach(call -> cancel(call, booking));
    }
    order.call().ifPresent(made -> make(new Call(made, booking), isInFirstState));
  }

  private void make(Call call, boolean isInFirstState) {
    calls.put(call.order.id(), call);
    Call other = byId.putIfAbsent(call.id, call);
    if (other != null && !(isInFirstState && other.order.equals(call.order))) {
      fail(call + " has the id of " + other);
    }
  }

  private void cancel(Call call, Booking by) {
    if (call.isOwed()) {
      world.count("calls: cancelled" + (call.attempts > 0 ? " after an attempt" : ""));
    }
    call.cancellation = by;
  }

  private void end(Booking booking, Order order, boolean isInFirstState) {
    Call call = calls.get(order.id());
    if (call == null || !booking.sender().equals(call.order.account())) {
      fail(booking + " has arrived, but belongs to no call");
      return;
    } else if (call.end != null) {
      fail(call + " ends twice, with " + call.end + " and with " + booking);
    }
    call.end = booking;
    String origin = call.isInherited ? INHERITED : "";
    if (order.equals(call.order.outcome(INTERRUPTED))) {
      fail(booking + " has arrived, although its attempt was interrupted");
    } else if (isInFirstState) {
      return;
    }
    if (order.kind() == Order.Kind.OUTCOME) {
      world.count(ANSWERED + origin);
      if (!call.answers.contains(order)) {
        fail(booking + " has arrived, but was not answered while " + call + " was pending");
      }
      return;
    }
    world.count(EXPIRED + origin);
    if (call.hasTakenEffect) {
      world.count("calls: deadline arrived although the call had its effect");
    }
    if (mayEndEarly.contains(call.id)) {
      world.count(booking.millis() < call.deadline ? CANCELLED : "calls: cancelled too late");
    } else if (booking.millis() < call.deadline) {
      fail(booking + " has arrived before " + call.deadline);
    } else if (call.cancellation != null && call.cancellation.millis() < call.deadline) {
      fail(booking + " has arrived after " + call.cancellation);
    }
  }

  /** Judges the start of an attempt, and returns the milliseconds until the call's deadline. */
  public long attempted(SimulatedProcess by, Calls.Attempt attempt, Order order) {
    Call call = calls.get(order.id());
    if (isHeld) {
      fail(by + " attempts " + order + ", although nobody has resumed the calls of its cluster");
    }
    if (call == null || !call.order.equals(order)) {
      fail(by + " attempts " + order + ", which is not committed");
      return 0;
    }
    call.attempts++;
    if (!attempt.id().equals(call.id) || !attempt.key().equals(order.account())) {
      fail(by + " attempts " + call + " as " + attempt.id() + " of " + attempt.key());
    } else if (call.wasGone) {
      fail(by + " attempts " + call + ", which had ended in the first state");
    } else if (storedOutcomes.getOrDefault(by.name(), Set.of()).contains(call.id)) {
      // Real threads can do so in a race, but no simulated task begins while another is running.
      fail(by + " attempts " + call + ", although it has applied the entry with its outcome");
    } else if (by.currentTimeMillis() > call.deadline) {
      fail(by + " attempts " + call + " after its deadline, at " + by.currentTimeMillis());
    }
    return call.deadline - by.currentTimeMillis();
  }

  public void storedOutcome(SimulatedProcess by, String id) {
    storedOutcomes.computeIfAbsent(by.name(), any -> new HashSet<>()).add(id);
  }

  /** Notes that the provider has done what a call asks for. */
  public void tookEffect(Order order) {
    Optional.ofNullable(calls.get(order.id())).ifPresent(call -> call.hasTakenEffect = true);
  }

  /** Returns the outcome that a handler is about to return, or nothing for null. */
  public Optional<Order> answer(Order order) {
    tookEffect(order);
    Call call = calls.get(order.id());
    if (call == null) {
      return Optional.empty();
    } else if (order.id().endsWith(Order.SILENT)) {
      world.count("calls: null outcome");
      if (!call.isEndedByOperator) {
        mayEndWithoutCommand(call);
      }
      return Optional.empty();
    }
    Order outcome = order.outcome(call.answers.size());
    if (call.cancellation == null && !call.isEndedByOperator) {
      call.answers.add(outcome);
    } else {
      world.count("calls: answer after a cancellation");
    }
    return Optional.of(outcome);
  }

  /**
   * Returns an outcome that must not end its call, because its attempt was interrupted. If a null
   * outcome ends it, the call stays owed, which fails the run later.
   */
  public Optional<Order> answerAfterAnInterrupt(Order order) {
    return Optional.of(order.outcome(INTERRUPTED))
        .filter(any -> !order.id().endsWith(Order.SILENT));
  }

  private void mayEndWithoutCommand(Call call) {
    answeredWithNull.add(call.id);
    call.hasNullOutcome = true;
  }

  /** Notes that an operator is about to cancel a call. With a deadline, it stays owed. */
  public void operatorCancels(Call call, boolean silently) {
    if (call.deadline != NO_DEADLINE) {
      mayEndEarly.add(call.id);
    } else if (silently) {
      mayEndWithoutCommand(call);
    }
  }

  /** Notes that the cluster has confirmed that request, so that no later answer may arrive. */
  public void confirmCancellation(Call call, boolean silently) {
    call.isEndedByOperator = true;
    if (call.deadline == NO_DEADLINE && !silently) {
      fail(call + " was cancelled without a command, which the operator has not permitted");
    }
  }

  /** Returns the judge of a kind's rate and pauses. */
  public Starts starts(String kind) {
    return starts.computeIfAbsent(kind, any -> new Starts(world, kind));
  }

  /** Notes that an operator is about to ask a node of this cluster to resume its calls. */
  public void resumed() {
    if (isHeld && !owed().isEmpty()) {
      world.count("calls: backlog resumed");
    }
    isHeld = false;
  }

  /** Notes that the cluster has accepted such a request. */
  public void confirmResumption() {
    mayBeHeld = false;
  }

  /** Tells whether the cluster was restored or recovered. */
  public boolean isInherited() {
    return isInherited;
  }

  /** Tells whether such a cluster has had no request to resume its calls. */
  public boolean isHeld() {
    return isHeld;
  }

  /** Tells whether such a cluster has not confirmed a request to resume its calls. */
  public boolean mayBeHeld() {
    return mayBeHeld;
  }

  /** Returns the call that an order has made, if that order is committed. */
  public Optional<Call> of(Order order) {
    return Optional.ofNullable(calls.get(order.id()));
  }

  /** Returns the outcomes and the commands of deadlines that may be on their way at a log time. */
  Stream<Order> perhapsSentBy(long millis) {
    return calls.values().stream()
        .filter(call -> call.end == null)
        .flatMap(
            call ->
                call.deadline <= millis || mayEndEarly.contains(call.id)
                    ? Stream.concat(call.answers.stream(), Stream.of(call.order.deadline()))
                    : call.answers.stream());
  }

  /** Returns the calls that may still have their rows. */
  public List<Call> perhapsPending() {
    return calls.values().stream().filter(Call::mayBePending).toList();
  }

  /** Returns the calls of which the account or the provider must still hear. */
  public List<Call> owed() {
    return calls.values().stream().filter(Call::isOwed).toList();
  }

  /** Returns the calls that have their rows in a state. */
  public List<Call> pendingIn(Books books) {
    List<Call> pending = calls.values().stream().filter(it -> books.hasCall(it.order)).toList();
    if (pending.size() != books.calls.size()) {
      fail("a state has the rows " + books.calls + " for the calls " + pending);
    }
    return pending;
  }

  private void fail(String problem) {
    world.fail(JUDGE, problem);
  }
}

package org.raftactors.examples.service;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Any number of callers in one thread, which keeps them cheap. An attempt takes an idle connection
 * or opens a new one. Times are those of {@link System#nanoTime}.
 */
final class CallerLoop implements AutoCloseable {

  /** The requests of a load. */
  interface Schedule {
    /** Tells whether a further request will come. */
    boolean hasNext();

    long nextDue();

    Request take();
  }

  /** Learns what becomes of the requests. */
  interface Listener {
    void attemptFailed(Answer answer);

    void ended(Request request, long due, Answer last);
  }

  private static final long MILLI = 1_000_000;

  /** This stays below the usual limit of open files, and the number of local ports. */
  private static final int MOST_CONNECTIONS = 12_000;

  /** A server may close a connection that has been idle for long, which is not its error. */
  private static final long MOST_IDLE = 5_000 * MILLI;

  private static final Answer TIMED_OUT = Answer.failed("timed out");

  private static final class Call {
    Request request;
    final long due;
    int attempts;
    boolean mayBeApplied;
    @Nullable Line line;

    /** The timeout of its attempt, or the end of its pause. All earlier timers are void. */
    @Nullable Timer timer;

    Call(Request request, long due) {
      this.request = request;
      this.due = due;
    }
  }

  /** A connection with its use. */
  private static final class Line {
    final Connection connection;
    final Balancer.Target target;
    @Nullable Call call;
    long idleSince;

    Line(Connection connection, Balancer.Target target) {
      this.connection = connection;
      this.target = target;
    }
  }

  private record Timer(long at, Call call) {}

  private final Selector selector = Selector.open();
  private final ByteBuffer buffer = ByteBuffer.allocate(4_096);
  private final PriorityQueue<Timer> timers =
      new PriorityQueue<>(Comparator.comparingLong(Timer::at));
  private final Map<Balancer.Target, Deque<Line>> idle = new HashMap<>();
  private final Service service;
  private final Balancer balancer;
  private final Patience patience;
  private Listener listener = new Waits(account -> 0);
  private int inFlight;

  CallerLoop(Service service, Balancer balancer, Patience patience) throws IOException {
    this.service = service;
    this.balancer = balancer;
    this.patience = patience;
  }

  /** Returns when all requests have ended. Beyond the bound, due requests wait for their turn. */
  void run(Schedule schedule, int mostInFlight, Listener told) throws IOException {
    listener = told;
    long wokenAt = Long.MIN_VALUE;
    while ((schedule.hasNext() || inFlight > 0) && !Thread.currentThread().isInterrupted()) {
      // A selector sleeps for whole milliseconds, and that delay is not the service's latency.
      long earliest = Math.min(wokenAt, System.nanoTime());
      for (int i = 0; i < 256 && hasRoom(schedule, mostInFlight); i++) {
        long due = schedule.nextDue();
        if (due > System.nanoTime()) {
          break;
        }
        inFlight++;
        attempt(new Call(schedule.take(), due > earliest - MILLI ? Math.max(due, earliest) : due));
      }
      long next = Math.min(fireTimers(), System.nanoTime() + 100 * MILLI);
      if (hasRoom(schedule, mostInFlight)) {
        next = Math.min(next, schedule.nextDue());
      }
      long now = System.nanoTime();
      long millis = inFlight > 0 || schedule.hasNext() ? (next - now + MILLI - 1) / MILLI : 0;
      if (millis > 0) {
        wokenAt = now + millis * MILLI;
        selector.select(this::proceed, millis);
      } else {
        selector.selectNow(this::proceed);
      }
    }
  }

  private boolean hasRoom(Schedule schedule, int mostInFlight) {
    return inFlight < mostInFlight && schedule.hasNext();
  }

  /** Returns the time of the next timer. */
  private long fireTimers() {
    long now = System.nanoTime();
    for (Timer first = timers.peek(); first != null; first = timers.peek()) {
      boolean isValid = first.equals(first.call.timer);
      if (isValid && first.at > now) {
        return first.at;
      }
      timers.remove();
      if (isValid && first.call.line != null) {
        release(first.call.line, TIMED_OUT);
      } else if (isValid) {
        attempt(first.call);
      }
    }
    return Long.MAX_VALUE;
  }

  private void setTimer(Call call, long at) {
    call.timer = new Timer(at, call);
    timers.add(call.timer);
  }

  private void attempt(Call call) {
    call.attempts++;
    Balancer.Target target = balancer.any();
    long now = System.nanoTime();
    long timeout = Math.min(patience.timeoutMillis * MILLI, deadline(call) - now);
    Line line;
    try {
      line = lineTo(target, now);
    } catch (IOException e) {
      attempted(call, target, Answer.failed(e.toString()));
      return;
    }
    line.call = call;
    call.line = line;
    setTimer(call, now + timeout);
    try {
      line.connection.send(service.text(call.request, Math.max(1, timeout / MILLI)));
    } catch (IOException e) {
      release(line, Answer.failed(e.toString()));
    }
  }

  private Line lineTo(Balancer.Target target, long now) throws IOException {
    Deque<Line> lines = idleLines(target);
    while (!lines.isEmpty() && now - lines.getLast().idleSince > MOST_IDLE) {
      lines.removeLast().connection.close();
    }
    if (!lines.isEmpty()) {
      return lines.pop();
    } else if (selector.keys().size() >= MOST_CONNECTIONS) {
      throw new IOException("the callers have " + MOST_CONNECTIONS + " connections");
    }
    Line line = new Line(new Connection(target.node.http(), selector), target);
    line.connection.attach(line);
    return line;
  }

  private Deque<Line> idleLines(Balancer.Target target) {
    return idle.computeIfAbsent(target, unused -> new ArrayDeque<>());
  }

  private void proceed(SelectionKey key) {
    Line line = (Line) key.attachment();
    Answer answer;
    try {
      answer = line.connection.proceed(buffer);
    } catch (IOException e) {
      answer = Answer.failed(e.toString());
    }
    if (answer != null) {
      release(line, answer);
    }
  }

  /** Ends the use of a connection. An idle one comes here when its server closes it. */
  private void release(Line line, Answer answer) {
    Call call = line.call;
    line.call = null;
    if (call == null) {
      idleLines(line.target).remove(line);
      line.connection.close();
      return;
    }
    call.line = null;
    call.timer = null;
    // The status 503 promises that this attempt has no effect, and the count of the money checks
    // it.
    call.mayBeApplied |= line.connection.hasSent() && answer.status() != 503;
    if (answer.closes()) {
      line.connection.close();
    } else {
      line.idleSince = System.nanoTime();
      idleLines(line.target).push(line);
    }
    attempted(call, line.target, answer);
  }

  private void attempted(Call call, Balancer.Target target, Answer answer) {
    if (!answer.isDecided()) {
      if (!target.isWrittenOff) {
        listener.attemptFailed(answer);
      }
      double share = answer.equals(TIMED_OUT) ? 0 : 0.5 + ThreadLocalRandom.current().nextDouble();
      long again = System.nanoTime() + (long) (share * patience.pauseMillis * MILLI);
      if (call.attempts < patience.attempts && again < deadline(call) - 10 * MILLI) {
        call.request = call.request.forRetry();
        setTimer(call, again);
        return;
      } else if (patience == Patience.PATIENT) {
        throw new IllegalStateException(call.request + " keeps failing with " + answer);
      }
    }
    inFlight--;
    if (answer.isDecided() || call.mayBeApplied) {
      service.record(call.request, answer);
    }
    listener.ended(call.request, call.due, answer);
  }

  private long deadline(Call call) {
    return call.due + patience.deadlineMillis * MILLI;
  }

  @Override
  public void close() throws IOException {
    for (SelectionKey key : List.copyOf(selector.keys())) {
      key.channel().close();
    }
    selector.close();
  }
}

package org.raftactors.internal.core.once.client;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.ExactlyOnceTable;
import org.raftactors.internal.core.once.LaneId;
import org.raftactors.internal.core.once.Outcome;

/**
 * One session's commands to one partition, each applied once at most and in the order of the calls.
 * Owned by one thread at a time. Nothing is durable: after a crash the table lets the lane expire.
 *
 * <p>A command gets its number when it is first sent, and keeps it while a copy may be applied.
 * Only NEVER, which speaks for all copies, moves it to a new lane. That lane is opened after the
 * old one is closed, so no late copy is applied behind a later command. When the table has
 * forgotten the lane, a command moves only if all its copies were refused. Any other command ends
 * in doubt.
 *
 * <p>A command that was in doubt when its partition changed asks for its record, under its old lane
 * and number. Until the answer comes, neither it nor a later one gets a number here.
 *
 * @param <T> the caller's tag of a request
 */
public final class Lane<T> implements Channel<T> {
  private final long partition;
  private final long ttlMillis;
  private final Listener<T> listener;

  /** Open requests that have a number in the present lane. */
  private final NavigableMap<Long, Request<T>> numbered = new TreeMap<>();

  /** Open requests that were answered NEVER, by their old numbers. */
  private final NavigableMap<Long, Request<T>> returned = new TreeMap<>();

  /** Open requests without a number, in the order of the calls. */
  private final Set<Request<T>> waiting = new LinkedHashSet<>();

  /** Waiting requests whose question is to be sent. */
  private final Set<Request<T>> unasked = new LinkedHashSet<>();

  private @Nullable LaneId id;
  private long lastNumber;

  /** The highest number that was sent since the last rewind, and how many open ones are above. */
  private long sentThrough;

  private int unsent;

  /** The OPEN or CLOSE that the waiting requests need. */
  private @Nullable Request<T> control;

  private boolean controlSent;

  /** True if the present lane gives no more numbers. */
  private boolean leaving;

  /**
   * Makes one that is opened with its first command.
   *
   * @param partition id of the partition
   * @param ttlMillis time without use after which the lane expires
   * @param listener gets the end of each request
   */
  public Lane(long partition, long ttlMillis, Listener<T> listener) {
    this.partition = partition;
    this.ttlMillis = ttlMillis;
    this.listener = listener;
  }

  @Override
  public void adopt(Request<T> request) {
    if (request.question != null) {
      waiting.add(request);
      unasked.add(request);
    } else if (!endIfUnsendable(request)) {
      waiting.add(request);
    }
  }

  private boolean endIfUnsendable(Request<T> request) {
    if (request.withdrawn) {
      request.end(listener);
    }
    return !request.isOpen();
  }

  @Override
  public List<Request<T>> handOver() {
    for (Request<T> request : numbered.values()) {
      if (request.isInDoubt()) {
        request.question =
            new ExactlyOnceEntry.Numbered(
                request.position(), Objects.requireNonNull(id), request.number, 0, 0, Body.NONE);
      }
    }
    returned.putAll(numbered);
    numbered.clear();
    unasked.clear();
    unsent = 0;
    control = null;
    List<Request<T>> open = takeUnnumbered();
    open.forEach(request -> request.number = 0);
    return open;
  }

  /** Has requests without a number sent in a new lane, once all with a number have ended. */
  public void renew() {
    leaving = id != null;
  }

  /** {@return the lane that the table holds; null while none is open} */
  public @Nullable LaneId id() {
    return id;
  }

  @Override
  public @Nullable Copy<T> next() {
    if (unsent > 0) {
      unsent--;
      return copyOf(numbered.higherEntry(sentThrough).getValue());
    } else if (!unasked.isEmpty()) {
      Request<T> asking = unasked.iterator().next();
      unasked.remove(asking);
      return new Copy<>(asking, Objects.requireNonNull(asking.question));
    } else if (due() == 0) {
      return null;
    } else if (id == null || leaving) {
      return numbered.isEmpty() ? nextControl() : null;
    } else if (!numbered.isEmpty() && lastNumber - floor() >= ExactlyOnceTable.WINDOW) {
      return null;
    }
    Request<T> request = waiting.iterator().next();
    if (request.question != null) {
      return null;
    }
    waiting.remove(request);
    request.number = ++lastNumber;
    numbered.put(request.number, request);
    return copyOf(request);
  }

  /** The fields name open requests only, so one that was given up blocks nobody. */
  private Copy<T> copyOf(Request<T> request) {
    sentThrough = request.number;
    long after = Objects.requireNonNullElse(numbered.lowerKey(request.number), 0L);
    return request.send(
        new ExactlyOnceEntry.Numbered(
            request.entry.position(),
            Objects.requireNonNull(id),
            request.number,
            after,
            floor(),
            request.entry.body()));
  }

  private long floor() {
    return numbered.firstKey() - 1;
  }

  private @Nullable Copy<T> nextControl() {
    if (control == null) {
      control =
          new Request<>(
              null,
              id == null ? new ExactlyOnceEntry.Open(ttlMillis) : new ExactlyOnceEntry.Close(id));
    } else if (controlSent) {
      return null;
    }
    controlSent = true;
    return control.send(control.entry);
  }

  @Override
  public int due() {
    return unsent + returned.size() + waiting.size();
  }

  @Override
  public boolean answered(Copy<T> copy, Outcome outcome) {
    Request<T> request = copy.request();
    if (request == control) {
      return controlAnswered(request, outcome);
    } else if (request.question != null
        && request.question.equals(copy.entry())
        && waiting.contains(request)) {
      return questionAnswered(request, outcome);
    } else if (!isCurrent(copy)) {
      return true;
    }
    switch (outcome.kind()) {
      case RESULT, LOST, ROLLED_BACK -> {
        remove(request);
        request.answer(listener, outcome);
      }
      case NEVER -> takeBack(request);
      case EXPIRED -> forgotten(request);
      case EARLY -> refused(copy, false);
      case MALFORMED -> refused(copy, true);
      default -> throw new IllegalArgumentException(outcome.kind() + " answers no command");
    }
    return !isCurrent(copy);
  }

  /** The table no longer has the lane, so EXPIRED says nothing about the request's other copies. */
  private void forgotten(Request<T> request) {
    request.unrefused--;
    if (!request.isInDoubt()) {
      takeBack(request);
      return;
    }
    giveUp(request);
    renew();
  }

  private boolean questionAnswered(Request<T> request, Outcome outcome) {
    switch (outcome.kind()) {
      case RESULT, LOST, ROLLED_BACK -> {
        remove(request);
        request.answer(listener, outcome);
      }
      case NEVER -> {
        unasked.remove(request);
        request.question = null;
        request.unrefused = 0;
        if (endIfUnsendable(request)) {
          remove(request);
        }
      }
      default -> giveUp(request); // the closed lane has expired, so the doubt stays
    }
    return true;
  }

  /** Tells whether a copy is of a request that is open, and still has the copy's number. */
  private boolean isCurrent(Copy<T> copy) {
    return copy.entry() instanceof ExactlyOnceEntry.Numbered sent
        && sent.lane().equals(id)
        && numbered.containsKey(sent.number());
  }

  private void takeBack(Request<T> request) {
    remove(request);
    request.unrefused = 0;
    returned.put(request.number, request);
    leaving = true;
  }

  private boolean controlAnswered(Request<T> request, Outcome outcome) {
    switch (outcome.kind()) {
      case OPENED -> id = new LaneId(partition, outcome.index());
      case DONE, EXPIRED -> closed();
      case FULL -> {
        controlSent = false;
        endUnnumbered();
        return waiting.isEmpty();
      }
      default -> {
        return false;
      }
    }
    control = null;
    request.answer(listener, outcome);
    return true;
  }

  private void closed() {
    List<Request<T>> all = takeUnnumbered();
    all.forEach(request -> request.number = 0);
    waiting.addAll(all);
    id = null;
    leaving = false;
    lastNumber = 0;
    sentThrough = 0;
  }

  @Override
  public void refused(Copy<T> copy, boolean forGood) {
    Request<T> request = copy.request();
    if (request == control && forGood) {
      controlSent = false;
      endUnnumbered();
    } else if (isCurrent(copy)) {
      request.unrefused--;
      if (forGood && !request.isInDoubt()) {
        giveUp(request);
      }
    }
  }

  @Override
  public void rewind() {
    sentThrough = 0;
    unsent = numbered.size();
    waiting.stream().filter(request -> request.question != null).forEach(unasked::add);
    controlSent = false;
  }

  @Override
  public void giveUp(Request<T> request) {
    if (request.isOpen()) {
      remove(request);
      request.end(listener);
    }
  }

  private void remove(Request<T> request) {
    if (numbered.remove(request.number) == null) {
      returned.remove(request.number);
      unasked.remove(request);
      waiting.remove(request);
    } else if (request.number > sentThrough) {
      unsent--;
    }
  }

  private void endUnnumbered() {
    for (Request<T> request : takeUnnumbered()) {
      if (request.question == null) {
        request.end(listener);
      } else {
        waiting.add(request);
      }
    }
  }

  private List<Request<T>> takeUnnumbered() {
    List<Request<T>> all = new ArrayList<>(returned.values());
    all.addAll(waiting);
    returned.clear();
    waiting.clear();
    return all;
  }
}

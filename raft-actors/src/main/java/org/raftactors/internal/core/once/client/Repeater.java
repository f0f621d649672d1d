package org.raftactors.internal.core.once.client;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Outcome;

/**
 * Requests that the table knows again by an id of their own: commands with an id from outside,
 * tickets and timers. They have no order, and all copies of one are equal. Owned by one thread at a
 * time; nothing is durable.
 *
 * @param <T> the caller's tag of a request
 */
public final class Repeater<T> implements Channel<T> {
  private final Listener<T> listener;
  private final Set<Request<T>> due = new LinkedHashSet<>();
  private final Set<Request<T>> sent = new LinkedHashSet<>();
  private final Set<Request<T>> unrepeated = new LinkedHashSet<>();

  /**
   * Makes one without requests.
   *
   * @param listener gets the end of each request
   */
  public Repeater(Listener<T> listener) {
    this.listener = listener;
  }

  @Override
  public void adopt(Request<T> request) {
    due.add(request);
  }

  /** Ends the requests that must not be repeated, because their other answers are ignored now. */
  @Override
  public List<Request<T>> handOver() {
    List.copyOf(unrepeated).forEach(this::giveUp);
    rewind();
    List<Request<T>> open = List.copyOf(due);
    due.clear();
    return open;
  }

  @Override
  public @Nullable Copy<T> next() {
    if (due.isEmpty()) {
      return null;
    }
    Request<T> request = due.iterator().next();
    due.remove(request);
    sent.add(request);
    if (request.withdrawn && request.entry instanceof ExactlyOnceEntry.Once e) {
      return request.send(
          new ExactlyOnceEntry.Once(
              e.position(), e.id(), e.fingerprint(), e.ttlMillis(), Body.NONE));
    }
    return request.send(request.entry);
  }

  @Override
  public int due() {
    return due.size();
  }

  @Override
  public boolean answered(Copy<T> copy, Outcome outcome) {
    switch (outcome.kind()) {
      case EARLY -> refused(copy, false);
      case FULL, MALFORMED -> refused(copy, true);
      default -> settle(copy.request(), outcome);
    }
    return !copy.request().isOpen();
  }

  private void settle(Request<T> request, Outcome outcome) {
    if (!remove(request)) {
      return;
    }
    if (request.withdrawn && outcome.kind() == Outcome.Kind.ABSENT) {
      request.unrefused = 0;
      request.end(listener);
    } else {
      request.answer(listener, outcome);
    }
  }

  @Override
  public void refused(Copy<T> copy, boolean forGood) {
    Request<T> request = copy.request();
    request.unrefused--;
    if (forGood && !request.isInDoubt()) {
      giveUp(request);
    }
  }

  @Override
  public boolean stopRepeating(Request<T> request) {
    return remove(request) && unrepeated.add(request);
  }

  @Override
  public void repeat(Request<T> request) {
    if (unrepeated.remove(request)) {
      due.add(request);
    }
  }

  /** Puts them behind those that wait, so that one that is always refused blocks no other. */
  @Override
  public void rewind() {
    due.addAll(sent);
    sent.clear();
  }

  @Override
  public void giveUp(Request<T> request) {
    if (remove(request)) {
      request.end(listener);
    }
  }

  private boolean remove(Request<T> request) {
    return sent.remove(request) || due.remove(request) || unrepeated.remove(request);
  }
}

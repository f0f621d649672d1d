package org.raftactors.internal.support.tracing;

import java.util.AbstractList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.RandomAccess;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.post.Trace;

/**
 * The requests of a message to a leader, some of which have traces. The list holds these because
 * the messages and {@link Payload} are released records, which cannot get a component. Immutable.
 */
public final class TracedPayloads extends AbstractList<Payload> implements RandomAccess {

  /** The size of a trace in a message, with the places of its request and its command. */
  public static final int BYTES_OF_TRACE = 2 * Integer.BYTES + Trace.BYTES;

  /** The traces of one request, by the places of its commands. */
  public record Traces(Map<Integer, Trace> byPlace) {
    public static final Traces NONE = new Traces(Map.of());
    private static final int ALL = -1;

    public static Traces ofAll(@Nullable Trace trace) {
      return trace == null ? NONE : new Traces(Map.of(ALL, trace));
    }

    /** Each message of a delivery has its own trace. Other commands share that of the first. */
    public static Traces of(Body body) {
      if (body.packet() == null) {
        return ofAll(body.commands().isEmpty() ? null : body.commands().get(0).trace());
      }
      Map<Integer, Trace> found = new HashMap<>(0);
      for (int place = 0; place < body.commands().size(); place++) {
        Trace trace = body.commands().get(place).trace();
        if (trace != null) {
          found.put(place, trace);
        }
      }
      return new Traces(found);
    }

    public @Nullable Trace at(int place) {
      return byPlace.isEmpty() ? null : byPlace.getOrDefault(place, byPlace.get(ALL));
    }
  }

  private final List<Payload> requests;
  private final Map<Integer, Traces> traces;

  private TracedPayloads(List<Payload> requests, Map<Integer, Traces> traces) {
    this.requests = List.copyOf(requests);
    this.traces = traces;
  }

  /** Returns the same list if no request has a trace. */
  public static List<Payload> of(List<Payload> requests, IntFunction<Traces> tracesAt) {
    Map<Integer, Traces> found = new HashMap<>(0);
    for (int place = 0; place < requests.size(); place++) {
      Traces traces = tracesAt.apply(place);
      if (!traces.byPlace.isEmpty()) {
        found.put(place, traces);
      }
    }
    return found.isEmpty() ? requests : new TracedPayloads(requests, found);
  }

  /** Returns an immutable list with the same traces. */
  public static List<Payload> copyOf(List<Payload> requests) {
    return requests instanceof TracedPayloads ? requests : List.copyOf(requests);
  }

  public static Traces tracesOf(List<Payload> requests, int place) {
    return requests instanceof TracedPayloads traced
        ? traced.traces.getOrDefault(place, Traces.NONE)
        : Traces.NONE;
  }

  /** Returns the bytes that the traces take in a message. */
  public static int bytesOfTraces(List<Payload> requests) {
    return requests instanceof TracedPayloads traced
        ? BYTES_OF_TRACE * traced.traces.values().stream().mapToInt(it -> it.byPlace.size()).sum()
        : 0;
  }

  @Override
  public Payload get(int place) {
    return requests.get(place);
  }

  @Override
  public int size() {
    return requests.size();
  }
}

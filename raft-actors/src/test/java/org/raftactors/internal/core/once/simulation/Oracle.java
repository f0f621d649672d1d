package org.raftactors.internal.core.once.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Envelope;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.ExactlyOnceEntry.CancelTimer;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Decide;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Fire;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Numbered;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Once;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Prepare;
import org.raftactors.internal.core.once.ExactlyOnceEntry.SetTimer;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.core.once.Outcome;
import org.raftactors.internal.core.once.Outcome.Kind;
import org.raftactors.internal.core.once.client.Ending;

/** The promises to callers, judged by the committed log and by what reached the state machine. */
final class Oracle {
  /** The key that a request without an owner is for. */
  static final Id USUAL_KEY = new Id(1, 1);

  private record Name(long position, Id id, Id owner) {
    Name {
      owner = owner.equals(Envelope.NO_OWNER) ? USUAL_KEY : owner;
    }
  }

  private record Waiting(Body body, long dueMillis) {}

  private final Set<String> seen;
  private final Map<Body, LogEntry> appliedAt = new HashMap<>();

  /** The calls of each command that are open, answered or in doubt. */
  private final Map<Body, List<Call>> wanted = new HashMap<>();

  private final Map<Integer, Integer> lastOfSession = new HashMap<>();
  private final Map<List<Number>, Integer> lastOfKey = new HashMap<>();
  private final Map<Name, Body> ownerOfId = new HashMap<>();
  private final Map<Id, Waiting> tickets = new HashMap<>();
  private final Map<Id, Kind> decisions = new HashMap<>();
  private final Map<Name, Waiting> timers = new HashMap<>();
  private final Map<Body, Name> timerWith = new HashMap<>();
  private final Map<Id, Kind> timerRequests = new HashMap<>();

  private boolean reshaped;

  Oracle(Set<String> seen) {
    this.seen = seen;
  }

  static void require(boolean holds, String violation, Object subject) {
    if (!holds) {
      throw new AssertionError(violation + ": " + subject);
    }
  }

  /** The state machine's result, which differs for each application. */
  static byte[] resultOf(LogEntry entry) {
    return (entry.term() + "." + entry.index()).getBytes(UTF_8);
  }

  /** Notes a change of generation: from now on, a session has an order for each key only. */
  void reshaped(String how) {
    seen.add(how);
    reshaped = true;
  }

  void begun(Call call) {
    callsOf(call.entry().body()).add(call);
  }

  private List<Call> callsOf(Body body) {
    return wanted.computeIfAbsent(body, key -> new ArrayList<>());
  }

  void committed(LogEntry at, boolean applied, Outcome outcome) {
    Envelope read = Envelope.decode(at.payload());
    ExactlyOnceEntry entry = read.entry();
    boolean question = entry instanceof Numbered && entry.body().isEmpty();
    seen.add((question ? "Question" : entry.getClass().getSimpleName()) + " " + outcome.kind());
    long millis = at.timestampMillis();
    if (applied) {
      applied(at, entry, read.owner());
    }
    if (entry instanceof Prepare e) {
      tickets.putIfAbsent(e.ticket(), new Waiting(e.body(), millis + e.ttlMillis()));
    } else if (entry instanceof Decide e) {
      boolean open =
          tickets.containsKey(e.ticket())
              && !decisions.containsKey(e.ticket())
              && millis < tickets.get(e.ticket()).dueMillis();
      require(!open || outcome.kind() != Kind.ABSENT, "open but not found", e);
      decided(e, millis, applied);
    } else if (entry instanceof SetTimer e && timerRequests.put(e.request(), Kind.DONE) == null) {
      long due = Math.max(e.atMillis(), millis + e.delayMillis());
      timers.put(new Name(e.position(), e.timer(), read.owner()), new Waiting(e.body(), due));
      timerWith.put(e.body(), new Name(e.position(), e.timer(), read.owner()));
    } else if (entry instanceof CancelTimer e && !timerRequests.containsKey(e.request())) {
      boolean wasPending = timers.remove(new Name(e.position(), e.timer(), read.owner())) != null;
      timerRequests.put(e.request(), wasPending ? Kind.DONE : Kind.ABSENT);
    } else if (entry instanceof Fire e && applied) {
      Waiting timer = timers.remove(timerWith.get(e.body()));
      require(timer != null && timer.body().equals(e.body()), "fired but not pending", e);
      require(timer != null && timer.dueMillis() <= millis, "fired early", e);
    }
  }

  private void applied(LogEntry at, ExactlyOnceEntry entry, Id owner) {
    require(appliedAt.put(entry.body(), at) == null, "applied twice", entry);
    List<Call> calls = callsOf(entry.body());
    require(!calls.isEmpty(), "refused but applied", entry);
    if (entry instanceof Numbered) {
      Call call = calls.get(0);
      Integer ofKey = lastOfKey.put(List.of(call.session(), entry.position()), call.number());
      Integer before = reshaped ? ofKey : lastOfSession.put(call.session(), call.number());
      require(before == null || before < call.number(), "out of order", call);
    } else if (entry instanceof Once e) {
      require(
          ownerOfId.put(new Name(e.position(), e.id(), owner), e.body()) == null,
          "applied twice",
          e);
    }
  }

  private void decided(Decide entry, long millis, boolean applied) {
    Waiting ticket = tickets.get(entry.ticket());
    if (ticket == null || decisions.containsKey(entry.ticket())) {
      require(!applied, "committed but not open", entry);
    } else if (millis >= ticket.dueMillis() || !entry.commit()) {
      require(!applied, "committed but not open", entry);
      decisions.put(entry.ticket(), millis >= ticket.dueMillis() ? Kind.EXPIRED : Kind.ROLLED_BACK);
    } else if (!entry.body().isEmpty()) {
      require(applied && entry.body().equals(ticket.body()), "open but not committed", entry);
      decisions.put(entry.ticket(), Kind.RESULT);
    }
  }

  void answered(Call call, Outcome outcome) {
    seen.add("told " + outcome.kind());
    require(isTrue(call.entry(), call.owner(), outcome), "untrue answer", List.of(outcome, call));
  }

  private boolean isTrue(ExactlyOnceEntry entry, Id owner, Outcome outcome) {
    Kind kind = outcome.kind();
    if (entry instanceof Prepare e) {
      return kind == Kind.DONE && tickets.containsKey(e.ticket());
    } else if (entry instanceof Decide e) {
      Waiting ticket = tickets.get(e.ticket());
      Kind decision = decisions.get(e.ticket());
      return kind == Kind.ABSENT // promises nothing
          || (decision == Kind.RESULT
              ? ticket != null && isResultOf(ticket.body(), outcome)
              : kind == decision);
    } else if (entry instanceof SetTimer e) {
      return kind == timerRequests.get(e.request());
    } else if (entry instanceof CancelTimer e) {
      return kind == timerRequests.get(e.request());
    } else if (entry instanceof Once e && kind == Kind.MISMATCH) {
      return !ownerOfId
          .getOrDefault(new Name(e.position(), e.id(), owner), e.body())
          .equals(e.body());
    }
    return isResultOf(entry.body(), outcome);
  }

  private boolean isResultOf(Body body, Outcome outcome) {
    LogEntry at = appliedAt.get(body);
    return at != null
        && (outcome.kind() == Kind.LOST
            || ((at.index() == outcome.index() || (reshaped && outcome.index() == 0))
                && Arrays.equals(outcome.result(), resultOf(at))));
  }

  void ended(Call call, Ending ending) {
    seen.add("ended " + ending);
    Body body = call.entry().body();
    if (ending != Ending.IN_DOUBT) {
      callsOf(body).remove(call);
      require(
          !appliedAt.containsKey(body) || !callsOf(body).isEmpty(), "refused but applied", call);
    }
  }

  void requireAllFired() {
    require(timers.isEmpty(), "never fired", timers);
  }
}

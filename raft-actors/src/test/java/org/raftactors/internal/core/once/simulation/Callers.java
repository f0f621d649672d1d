package org.raftactors.internal.core.once.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.core.once.Envelope;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.ExactlyOnceEntry.CancelTimer;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Decide;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Once;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Plain;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Prepare;
import org.raftactors.internal.core.once.ExactlyOnceEntry.SetTimer;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.core.once.Outcome;
import org.raftactors.internal.core.once.client.Channel;
import org.raftactors.internal.core.once.client.Copy;
import org.raftactors.internal.core.once.client.Ending;
import org.raftactors.internal.core.once.client.Lane;
import org.raftactors.internal.core.once.client.Listener;
import org.raftactors.internal.core.once.client.Repeater;
import org.raftactors.internal.core.once.client.Request;

/** Callers of all kinds. Each command is unique, unless a request with an id is repeated. */
final class Callers implements Listener<Call> {
  private static final long KEEP = ExactlyOnceSimulation.KEEP_MILLIS;

  private record Pending(Call call, Sender sender, Request<Call> request) {
    Channel<Call> channel() {
      return sender.channel(request.position());
    }
  }

  private final RandomGenerator random;
  private final Post post;
  private final Oracle oracle;
  private final Partitions partitions;
  private final Sender repeater;
  private final List<Sender> sessions = new ArrayList<>();
  private final List<Pending> pending = new ArrayList<>();
  private final List<Call> withIds = new ArrayList<>();
  private final List<Prepare> tickets = new ArrayList<>();

  /** The kinds of calls of this run, of which one may be there several times. */
  private final List<Runnable> kinds = new ArrayList<>();

  private int calls;

  Callers(RandomGenerator random, Post post, Oracle oracle, Partitions partitions) {
    this.random = random;
    this.post = post;
    this.oracle = oracle;
    this.partitions = partitions;
    this.repeater = new Sender(partitions, owner -> new Repeater<>(this));
    List<Runnable> all =
        List.of(this::inSession, this::inSession, this::withId, this::ticket, this::timer);
    for (int left = random.nextInt(1, 4); left > 0; left--) {
      kinds.add(any(all));
    }
  }

  void act() {
    int drawn = random.nextInt(100);
    if (pending.isEmpty() || (drawn < 20 && pending.size() < 6)) {
      calls++;
      any(kinds).run();
      return;
    }
    Pending some = any(pending);
    if (drawn < 70) {
      sendNext(some);
    } else if (drawn < 77) {
      some.sender().follow(random.nextInt(1, 4), this::isParted);
    } else if (drawn < 96) {
      some.channel().rewind();
    } else if (drawn < 99) {
      some.channel().giveUp(some.request());
    } else if (some.channel() instanceof Lane<Call> lane) {
      lane.renew();
    }
  }

  private boolean isParted(Call call) {
    return call.entry().body().list()
        && (call.entry() instanceof Plain || call.entry() instanceof Once)
        && random.nextBoolean();
  }

  private void inSession() {
    int session = sessions.size() - (random.nextInt(8) == 0 ? 1 : 0);
    if (session < 1 || random.nextInt(20) == 0) {
      long ttlMillis = (1_000L << random.nextInt(6)) + 7L * sessions.size();
      sessions.add(
          new Sender(partitions, owner -> new Lane<>(owner.partition().id, ttlMillis, this)));
      session = sessions.size();
    }
    submit(
        sessions.get(session - 1),
        new Call(calls, session, new Plain(position(), body()), Envelope.NO_OWNER, post.now()));
  }

  /** A new id, the same request again, or its id with another key or another fingerprint. */
  private void withId() {
    withIds.removeIf(this::isOverdue);
    if (withIds.isEmpty() || random.nextBoolean()) {
      Id id = new Id(0, calls);
      withIds.add(submit(new Once(position(), id, 0, KEEP, body()), usualKey(id), post.now()));
      return;
    }
    Call first = any(withIds);
    Once once = (Once) first.entry();
    Once otherKey = new Once(-calls, once.id(), 0, KEEP, body());
    Once otherRequest = new Once(once.position(), once.id(), calls, KEEP, body());
    if (isShared(once.id()) && random.nextInt(3) == 0) {
      Id samePosition = new Id(2, calls);
      submit(new Once(once.position(), once.id(), 0, KEEP, body()), samePosition, first.begunAt());
    } else {
      submit(any(List.of(once, otherKey, otherRequest)), usualKey(once.id()), first.begunAt());
    }
  }

  /**
   * Tells whether several keys with one position use an id or a timer. The other ids and timers
   * have one key, which a node of release 0.2.0 or with a lagging map does not name.
   */
  private static boolean isShared(Id name) {
    return name.low() % 2 == 1;
  }

  private Id usualKey(Id name) {
    return isShared(name) || random.nextBoolean() ? Oracle.USUAL_KEY : Envelope.NO_OWNER;
  }

  private void ticket() {
    if (tickets.isEmpty() || random.nextInt(3) == 0) {
      Prepare prepare =
          new Prepare(position(), new Id(0, calls), random.nextInt(1, 30_000), KEEP, body());
      tickets.add(prepare);
      submit(prepare, Envelope.NO_OWNER, post.now());
    } else {
      Prepare ticket = any(tickets);
      submit(
          new Decide(ticket.position(), ticket.ticket(), random.nextInt(3) > 0, Body.NONE),
          Envelope.NO_OWNER,
          post.now());
    }
  }

  private void timer() {
    Id timer = new Id(0, random.nextInt(2));
    Id request = new Id(1, calls);
    long at = random.nextBoolean() ? 0 : post.logMillis() + random.nextInt(3_000);
    submit(
        random.nextInt(4) == 0
            ? new CancelTimer(position(), timer, request, KEEP)
            : new SetTimer(position(), timer, request, KEEP, at, 500L * random.nextInt(4), body()),
        isShared(timer) && random.nextBoolean() ? new Id(2, 0) : usualKey(timer),
        post.now());
  }

  private Call submit(ExactlyOnceEntry entry, Id owner, long begunAt) {
    return submit(repeater, new Call(calls, 0, entry, owner, begunAt));
  }

  private Call submit(Sender sender, Call call) {
    oracle.begun(call);
    Request<Call> request = Request.of(call, call.entry(), call.owner(), false);
    sender.channel(request.position()).adopt(request);
    pending.add(new Pending(call, sender, request));
    return call;
  }

  private long position() {
    return random.nextInt(Partitions.RANGES);
  }

  private Body body() {
    byte[] name = Integer.toString(calls).getBytes(UTF_8);
    Command command = Command.of(random.nextBoolean() ? "" : "call " + calls, name);
    return random.nextInt(4) == 0
        ? Body.listOf(List.of(command, Command.of(name)))
        : Body.of(command);
  }

  private <T> T any(List<T> list) {
    return list.get(random.nextInt(list.size()));
  }

  private boolean sendNext(Pending beside) {
    Channel<Call> channel = beside.channel();
    Partitions.Owner to = beside.sender().owner(beside.request().position());
    Copy<Call> copy = channel.next();
    if (copy == null) {
      return false;
    }
    if (post.drawFault()) {
      post.send(() -> channel.refused(copy, random.nextInt(3) == 0));
    } else {
      Consumer<Outcome> reply = outcome -> post.send(() -> channel.answered(copy, outcome));
      post.send(
          () -> {
            if (!partitions.propose(to, copy, reply)) {
              post.send(() -> channel.refused(copy, false));
            }
          });
    }
    return true;
  }

  void sendAllAgain() {
    for (Pending each : List.copyOf(pending)) {
      each.sender().follow(Integer.MAX_VALUE, this::isParted);
      each.channel().rewind();
      while (sendNext(each)) {
        post.deliverAll();
      }
    }
  }

  void giveUpOverdue() {
    for (Pending each : List.copyOf(pending)) {
      if (isOverdue(each.call())) {
        each.channel().giveUp(each.request());
      }
    }
  }

  private boolean isOverdue(Call call) {
    return post.now() - call.begunAt() > ExactlyOnceSimulation.LIFE_MILLIS;
  }

  void requireAllEnded() {
    Oracle.require(pending.isEmpty(), "stuck without faults", pending);
  }

  @Override
  public void answered(Call call, Outcome outcome) {
    end(call);
    oracle.answered(call, outcome);
  }

  @Override
  public void ended(Call call, Ending ending) {
    end(call);
    oracle.ended(call, ending);
  }

  private void end(Call call) {
    Oracle.require(pending.removeIf(each -> each.call().equals(call)), "ended twice", call);
  }
}

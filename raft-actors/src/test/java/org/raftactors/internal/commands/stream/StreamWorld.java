package org.raftactors.internal.commands.stream;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.LogStreamException;
import org.raftactors.PartitionId;
import org.raftactors.Token;
import org.raftactors.testkit.internal.actors.EventQueue;

/** Real cursors and feeds in virtual time, on a network that loses, repeats and delays. */
final class StreamWorld {
  static final PartitionId PARTITION = new PartitionId(1);
  static final long SECOND = 1_000_000_000;

  /** Answers go by {@link ModelReplica#send}. */
  @SuppressWarnings("unchecked")
  static final ActorRef<FollowedPage> NOBODY =
      (ActorRef<FollowedPage>)
          Proxy.newProxyInstance(
              ActorRef.class.getClassLoader(),
              new Class<?>[] {ActorRef.class},
              (proxy, method, arguments) -> {
                throw new UnsupportedOperationException(method.getName());
              });

  final Random random;
  final List<ModelReplica> replicas = new ArrayList<>();
  long now;
  long committed;
  boolean faulty;

  /** The time for which each page with entries occupies the one link to all consumers. */
  long nanosForAPage;

  int pages;
  private long linkBusyUntil;
  private final List<Follower> followers = new ArrayList<>();
  private final EventQueue<Runnable> events = new EventQueue<>();

  /** A consumer, which checks each entry that it gets. */
  final class Follower implements LogCursor.Transport<ModelReplica> {
    final LogCursor<ModelReplica> cursor;
    final String name = String.valueOf(followers.size());
    long last;
    long demand = Long.MAX_VALUE;
    int requests;
    @Nullable LogStreamException failure;
    private boolean closed;
    private long timerAt = -1;

    Follower(Token after) {
      last = after.index();
      cursor = new LogCursor<>(PARTITION, Optional.of(after), this, now);
    }

    void step(@Nullable FollowedPage page) {
      if (closed) {
        return;
      }
      try {
        if (page != null) {
          cursor.answered(page, now);
        }
        consume();
        cursor.advance(now);
      } catch (LogStreamException e) {
        failure = e;
        close();
      }
      if (timerAt != cursor.deadline()) {
        timerAt = cursor.deadline();
        events.add(timerAt, () -> step(null));
      }
    }

    private void consume() {
      for (; demand > 0; demand--) {
        FollowedEntry entry = cursor.poll(now);
        if (entry == null) {
          return;
        }
        assertThat(entry.index()).as("the entry after %d", last).isEqualTo(next());
        last = entry.index();
      }
    }

    long next() {
      return LongStream.iterate(last + 1, index -> index + 1)
          .filter(StreamWorld::hasEffect)
          .findFirst()
          .orElseThrow();
    }

    void assertComplete() {
      assertThat(failure).isNull();
      assertThat(next()).as("the first entry that is missing").isGreaterThan(committed);
    }

    void close() {
      closed = true;
      cursor.close();
    }

    @Override
    public List<ModelReplica> replicas() {
      return replicas;
    }

    @Override
    public void send(
        ModelReplica replica, long number, FollowLog.Kind kind, Optional<Token> after) {
      requests++;
      transmit(
          () ->
              replica.feed.receive(
                  new FollowLog(name, number, kind, after, NOBODY, false, 0), now));
    }
  }

  StreamWorld(long seed, int size) {
    random = new Random(seed);
    for (int i = 0; i < size; i++) {
      replicas.add(new ModelReplica(this));
    }
  }

  static long term(long index) {
    return (index + 9) / 10;
  }

  /** Leaves single gaps, and gaps longer than a page. */
  static boolean hasEffect(long index) {
    return index % 3 != 0 && index % 25 < 18;
  }

  static Token token(long index) {
    return new Token(PARTITION, 1, term(index), index);
  }

  Follower follow(Token after) {
    Follower follower = new Follower(after);
    followers.add(follower);
    follower.step(null);
    return follower;
  }

  /** Commits entries, and applies all on the replicas that are not cut off. */
  void commit(int count) {
    committed += count;
    replicas.stream().filter(each -> !each.cutOff).forEach(each -> each.applyUpTo(committed));
  }

  boolean fails() {
    return faulty && random.nextInt(12) == 0;
  }

  void answer(String reader, FollowedPage page) {
    Runnable delivery = () -> followers.get(Integer.parseInt(reader)).step(page);
    if (nanosForAPage == 0 || page.entries().isEmpty()) {
      transmit(delivery);
    } else {
      pages++;
      linkBusyUntil = Math.max(now, linkBusyUntil) + nanosForAPage;
      events.add(linkBusyUntil, delivery);
    }
  }

  private void transmit(Runnable delivery) {
    if (!fails()) {
      later(delivery);
    }
    if (fails()) {
      later(delivery);
    }
  }

  void later(Runnable action) {
    events.add(now + (fails() ? random.nextLong(30 * SECOND) : SECOND / 1000), action);
  }

  void run(long seconds) {
    long end = now + seconds * SECOND;
    for (var next = events.takeDue(end); next != null; next = events.takeDue(end)) {
      now = next.time();
      next.event().run();
    }
    now = end;
  }
}

package org.raftactors.internal.commands.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.internal.commands.stream.StreamWorld.token;

import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.raftactors.ForeignTokenException;
import org.raftactors.LogCompactedException;
import org.raftactors.Token;
import org.raftactors.TooManyReadersException;
import org.raftactors.internal.commands.stream.StreamWorld.Follower;

/** The protocol between cursor and feed. {@code -Dstream.schedules} plays more schedules. */
class StreamModelTest {
  private final StreamWorld world = new StreamWorld(0, 2);
  private final ModelReplica near = world.replicas.get(0);
  private final ModelReplica far = world.replicas.get(1);

  @Test
  void waitingStream_isWokenAndDoesNotPoll() {
    Follower follower = world.follow(token(0));
    world.run(3);
    assertThat(follower.requests).isEqualTo(2);
    world.commit(30);
    world.run(1);
    follower.assertComplete();
  }

  @Test
  void stalledConsumer_costsOnePageAndHoldsTheLog_untilItCloses() {
    world.commit(100);
    Follower follower = world.follow(token(10));
    follower.demand = 0;
    world.run(600);
    near.compact();
    assertThat(near.fetches).isOne();
    assertThat(near.base).isEqualTo(10 + ModelReplica.PAGE);
    follower.close();
    world.run(1);
    near.compact();
    assertThat(near.base).isEqualTo(100);
  }

  @Test
  void latePages_areTakenAndSoonSentOnlyOnce() {
    int needed = 30;
    world.commit(needed * ModelReplica.PAGE);
    world.nanosForAPage = 7 * StreamWorld.SECOND;
    Follower follower = world.follow(token(0));
    world.run(300);
    follower.assertComplete();
    assertThat(world.pages).isLessThan(needed * 3 / 2);
  }

  @Test
  void stream_movesOn_whenItsReplicaIsCutOff() {
    Follower follower = world.follow(token(0));
    world.run(1);
    near.cutOff = true;
    world.commit(30);
    world.run(6);
    follower.assertComplete();
    assertThat(near.feed.heldFrom(world.now)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void replicaThatRefused_holdsNoLog_onceAnotherServes() {
    near.cutOff = true;
    world.commit(30);
    Follower follower = world.follow(token(0));
    world.run(1);
    follower.assertComplete();
    assertThat(near.feed.heldFrom(world.now)).isEqualTo(Long.MAX_VALUE);
    assertThat(far.feed.heldFrom(world.now)).isEqualTo(31);
  }

  @Test
  void replicasThatRefused_holdNoLog_onceTheStreamCloses() {
    world.replicas.forEach(each -> each.cutOff = true);
    Follower follower = world.follow(token(0));
    world.run(1);
    assertThat(near.feed.heldFrom(world.now)).isOne();
    follower.close();
    world.run(1);
    assertThat(world.replicas).allMatch(each -> each.feed.heldFrom(world.now) == Long.MAX_VALUE);
  }

  @Test
  void compaction_isReported_whenNoReplicaHasTheEntries() {
    world.commit(30);
    near.base = 20;
    far.unknownUpTo = 10;
    Follower served = world.follow(token(10));
    Follower late = world.follow(token(9));
    world.run(1);
    served.assertComplete();
    assertThat(late.failure)
        .isInstanceOfSatisfying(
            LogCompactedException.class, gap -> assertThat(gap.earliest()).isEqualTo(token(10)));
  }

  @Test
  void compaction_isReportedLater_whileAReplicaIsUnavailable() {
    far.cutOff = true;
    world.commit(30);
    near.compact();
    Follower follower = world.follow(token(5));
    world.run(9);
    assertThat(follower.failure).isNull();
    world.run(3);
    assertThat(follower.failure).isInstanceOf(LogCompactedException.class);
  }

  @Test
  void foreignToken_isFound_inAnyPartOfTheLog() {
    world.commit(30);
    near.base = 10;
    far.base = 10;
    for (long index : new long[] {5, 10, 20, 31}) {
      Follower follower = world.follow(new Token(StreamWorld.PARTITION, 1, 4, index));
      world.run(1);
      assertThat(follower.failure).isInstanceOf(ForeignTokenException.class);
    }
  }

  @Test
  void surplusStream_fails_whenAllReplicasAreFull() {
    List<Follower> all = Stream.generate(() -> world.follow(token(0))).limit(5).toList();
    world.commit(10);
    world.run(1);
    all.subList(0, 4).forEach(Follower::assertComplete);
    assertThat(all.get(4).failure).isInstanceOf(TooManyReadersException.class);
  }

  @Test
  void stream_neitherSkipsNorRepeats_inRandomSchedules() {
    for (int seed = 0; seed < Integer.getInteger("stream.schedules", 100); seed++) {
      try {
        play(new StreamWorld(seed, 1 + seed % 3));
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
  }

  private static void play(StreamWorld world) {
    world.faulty = true;
    Follower follower = world.follow(token(0));
    for (int step = 0; step < 300; step++) {
      disturb(world);
      follower.demand = world.random.nextInt(12);
      follower.step(null);
      world.run(1);
      follower = resumed(world, follower);
    }
    world.faulty = false;
    world.replicas.forEach(each -> each.cutOff = false);
    world.commit(5);
    for (int step = 0; step < 3; step++) {
      follower = resumed(world, follower);
      follower.demand = Long.MAX_VALUE;
      world.run(70);
    }
    follower.assertComplete();
  }

  private static Follower resumed(StreamWorld world, Follower follower) {
    if (follower.failure instanceof LogCompactedException gap) {
      assertThat(gap.earliest().index()).isGreaterThan(follower.last);
      return world.follow(gap.earliest());
    }
    if (follower.failure instanceof TooManyReadersException) {
      return world.follow(token(follower.last));
    }
    assertThat(follower.failure).isNull();
    return follower;
  }

  private static void disturb(StreamWorld world) {
    Random random = world.random;
    world.committed += random.nextInt(3);
    ModelReplica replica = world.replicas.get(random.nextInt(world.replicas.size()));
    switch (random.nextInt(40)) {
      case 0, 1 -> replica.crash();
      case 2, 3 -> replica.cutOff = random.nextInt(3) == 0;
      case 4 -> replica.compact();
      case 5 -> replica.base = replica.applied; // the limit of what readers may hold
      default -> {
        if (!replica.cutOff) {
          replica.commit = world.committed;
          replica.applyUpTo(world.committed - random.nextInt(4));
        }
      }
    }
  }
}

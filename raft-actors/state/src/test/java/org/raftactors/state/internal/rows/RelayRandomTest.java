package org.raftactors.state.internal.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.PlainCodecs.TEXT;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.KeyRange;
import org.raftactors.internal.commands.post.Carrier;
import org.raftactors.internal.commands.post.OfflinePost;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.post.Posts;
import org.raftactors.internal.commands.post.Relay;
import org.raftactors.internal.commands.post.SendWindows;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.core.post.Packet.Kind;
import org.raftactors.internal.support.memory.HeapShare;

/**
 * Runs a real relay over real rows with failures, refusals, slow deliveries, a small budget and
 * takeovers.
 */
@Tag("long")
class RelayRandomTest {

  private static final class Partition {
    final TestReplica replica;
    final Post post;

    Partition() {
      var context = new OfflinePost(TestNode.context(1).spec(), () -> TestNode.KEYS, TEXT);
      replica = new TestNode().start(context);
      post = Objects.requireNonNull(context.post());
    }
  }

  private static final class Scene implements Relay.Host, Carrier {
    final Partition sender = new Partition();
    final Partition target = new Partition();
    final Map<List<String>, List<String>> applied = new HashMap<>();
    final List<Runnable> events = new ArrayList<>();
    final Random random;
    final Posts posts;
    Relay relay;
    int bits;
    boolean faults = true;
    boolean refuses = true;

    Scene(Random random, Posts posts) {
      this.random = random;
      this.posts = posts;
      bits = random.nextInt(3);
      relay = newRelay();
    }

    Relay newRelay() {
      return new Relay(
          this, sender.post, this, posts, new SendWindows(() -> 0, () -> {}), true, 1_000);
    }

    Post.Backlog backlog() {
      return Objects.requireNonNullElse(sender.post.backlog(), Post.Backlog.NONE);
    }

    void endBatch() {
      sender.replica.end();
      relay.batchEnded(sender.post.takeDue(), backlog());
    }

    void step() {
      if (!events.isEmpty()) {
        events.remove(random.nextInt(events.size())).run();
      }
    }

    boolean drain() {
      for (int i = 0; i < 20_000 && !events.isEmpty(); i++) {
        step();
      }
      return events.isEmpty();
    }

    <T> CompletionStage<T> call(Supplier<T> work) {
      CompletableFuture<T> answer = new CompletableFuture<>();
      int fate = faults ? random.nextInt(12) : 9;
      if (fate < 2) {
        events.add(() -> answer.completeExceptionally(new IllegalStateException("lost")));
      }
      if (fate > 0) {
        events.add(
            () -> {
              T result = work.get();
              if (fate > 1) {
                events.add(() -> answer.complete(result));
              }
            });
      }
      return answer;
    }

    @Override
    public boolean leads() {
      return true;
    }

    @Override
    public long partition() {
      return 1;
    }

    @Override
    public long wallClockMillis() {
      return 0;
    }

    @Override
    public void when(CompletionStage<Runnable> next) {
      var unused = next.thenAccept(events::add);
    }

    @Override
    public void after(Duration delay, Runnable next) {
      events.add(next);
    }

    @Override
    public void stalled(Letter letter, String reason) {
      assertThat(reason).contains("refused");
    }

    @Override
    public KeyRange rangeOf(String key) {
      long within = -1L >>> bits;
      long position = TestNode.KEYS.position(key);
      return new KeyRange(TestNode.KEYS, position & ~within, position | within);
    }

    @Override
    public CompletionStage<Integer> propose(String key, Body body) {
      return call(() -> take(body));
    }

    int take(Body body) {
      Packet packet = Objects.requireNonNull(body.packet());
      if (packet.kind() == Kind.DELIVER && packet.letters().size() > 1 && random.nextInt(3) == 0) {
        return Post.verdictOf(Post.answer(random.nextInt(1, packet.letters().size()), true));
      }
      Partition owner = packet.kind() == Kind.DELIVER ? target : sender;
      List<String> commands =
          body.commands().stream()
              .map(c -> TEXT.decode(c.bytes(), c.offset(), c.length()).strip())
              .toList();
      int verdict =
          Post.take(
              owner.post,
              owner.replica.nextEntry(),
              packet,
              place -> {
                if (refuses && commands.get(place).startsWith("bad")) {
                  throw new KeyNotOwnedException("foreign");
                }
              });
      for (int i = 0; verdict == Post.DONE && i < commands.size(); i++) {
        applied
            .computeIfAbsent(packet.letters().get(i).pair(), any -> new ArrayList<>())
            .add(commands.get(i));
      }
      if (packet.kind() == Kind.DELIVER) {
        target.replica.end();
      } else {
        endBatch();
      }
      return verdict;
    }

    @Override
    public CompletionStage<List<Letter>> read(String key, Packet query) {
      return call(() -> target.post.query(query));
    }

    void resumeAll() {
      List<Letter> stalled = sender.post.query(new Packet(Kind.LIST_STALLED, List.of()));
      if (!stalled.isEmpty()) {
        take(Body.carrying(Kind.RESUME, target.post.query(new Packet(Kind.MARKS, stalled))));
      }
    }
  }

  @Test
  void everyMessage_arrivesOnceAndInOrder() throws Exception {
    var make = Posts.class.getDeclaredConstructor(HeapShare.class, LongSupplier.class);
    make.setAccessible(true);
    var held = Posts.class.getDeclaredField("held");
    held.setAccessible(true);
    for (int seed = 0; seed < 150; seed++) {
      Random random = new Random(seed * 7919L);
      Posts posts =
          make.newInstance(
              HeapShare.of(seed % 3 == 0 ? 1L << 20 : seed % 3 == 1 ? 1_500L : 200L),
              (LongSupplier) () -> 0);
      Scene scene = new Scene(random, posts);
      Map<List<String>, List<String>> sent = new HashMap<>();
      for (int i = 0; i < 300; i++) {
        int dice = random.nextInt(100);
        if (dice < 20) {
          String from = "f" + random.nextInt(3);
          String to = "t" + random.nextInt(5);
          String command = (random.nextInt(12) == 0 ? "bad" : "good") + i;
          // A few large commands make a pair so long that the relay reads it in pages.
          String padded = command + " ".repeat(seed % 6 == 0 ? 24_000 : 0);
          scene.sender.replica.bounded = false;
          scene.sender.replica.apply(state -> state.of(from).send(to, padded));
          sent.computeIfAbsent(List.of(from, to), any -> new ArrayList<>()).add(command);
          scene.endBatch();
        } else if (dice == 20) {
          scene.relay.close();
          scene.relay = scene.newRelay();
          scene.relay.batchEnded(null, scene.backlog());
        } else if (dice == 21) {
          scene.bits = random.nextInt(3);
        } else if (dice == 22) {
          scene.resumeAll();
        } else {
          scene.step();
        }
      }
      scene.faults = false;
      assertThat(scene.drain()).as("seed %d comes to rest", seed).isTrue();
      for (var pair : sent.entrySet()) {
        assertThat(scene.applied.getOrDefault(pair.getKey(), List.of()))
            .as("seed %d, up to the refusal", seed)
            .isEqualTo(pair.getValue().stream().takeWhile(c -> c.startsWith("good")).toList());
      }
      scene.refuses = false;
      scene.resumeAll();
      assertThat(scene.drain()).as("seed %d comes to rest again", seed).isTrue();
      assertThat(scene.applied).as("seed %d", seed).isEqualTo(sent);
      assertThat(scene.backlog()).as("seed %d", seed).isEqualTo(Post.Backlog.NONE);
      assertThat(((HeapShare) held.get(posts)).used()).as("seed %d", seed).isZero();
    }
  }
}

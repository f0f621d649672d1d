package org.raftactors.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class LongFramesTest {

  private static final Duration CEILING = Duration.ofSeconds(60);

  private static final class Link implements Closeable {
    final CompletableFuture<Boolean> closed = new CompletableFuture<>();

    @Override
    public void close() {
      closed.complete(true);
    }
  }

  private final Link first = new Link();
  private final Link second = new Link();

  private static FutureTask<Boolean> blockedClaim(LongFrames frames, int bytes) {
    FutureTask<Boolean> claim =
        new FutureTask<>(
            () -> {
              frames.claim(new Link(), bytes);
              return true;
            });
    Thread reader = new Thread(claim);
    reader.setDaemon(true);
    reader.start();
    await().atMost(CEILING).until(() -> reader.getState() == Thread.State.TIMED_WAITING);
    return claim;
  }

  @Test
  void frame_waitsForRoom_whileTheOtherFramesAreInTime() throws IOException {
    LongFrames frames = new LongFrames(100, Duration.ofHours(1));
    frames.claim(first, 500); // alone, any frame fits
    FutureTask<Boolean> waiting = blockedClaim(frames, 1);

    frames.release(first);

    assertThat(waiting).succeedsWithin(CEILING);
    assertThat(first.closed).isNotDone();
  }

  @Test
  void oldestStalledFrame_givesWay_afterTheTimeout() throws IOException {
    LongFrames frames = new LongFrames(100, Duration.ofMillis(20));
    frames.claim(first, 60);
    frames.claim(second, 40);
    FutureTask<Boolean> waiting = blockedClaim(frames, 60);

    assertThat(first.closed).succeedsWithin(CEILING);
    assertThat(waiting).isNotDone();
    frames.release(first);

    assertThat(waiting).succeedsWithin(CEILING);
    assertThat(second.closed).isNotDone();
  }
}

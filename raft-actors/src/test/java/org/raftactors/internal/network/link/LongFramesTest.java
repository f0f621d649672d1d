package org.raftactors.internal.network.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.Channel;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.support.memory.HeapShare;

class LongFramesTest {

  private static final long TIMEOUT = 1000;

  static final class Link implements Channel {
    private boolean open = true;

    @Override
    public boolean isOpen() {
      return open;
    }

    @Override
    public void close() {
      open = false;
    }
  }

  private final LongFrames frames = new LongFrames(HeapShare.of(100), Duration.ofNanos(TIMEOUT));
  private final Link first = new Link();
  private final Link second = new Link();
  private final Link third = new Link();

  @Test
  void frame_waitsForRoom_whileTheOtherFramesAreInTime() throws IOException {
    assertThat(frames.claim(first, 500, 0)).as("alone, any frame fits").isTrue();
    assertThat(frames.claim(second, 1, TIMEOUT - 1)).isFalse();

    frames.release(first);

    assertThat(frames.claim(second, 1, TIMEOUT - 1)).isTrue();
    assertThat(first.isOpen()).isTrue();
  }

  @Test
  void oldestStalledFrame_givesWay_afterTheTimeout() throws IOException {
    frames.claim(first, 60, 0);
    frames.claim(second, 40, 0);

    assertThat(frames.claim(third, 60, TIMEOUT)).isTrue();

    assertThat(first.isOpen()).isFalse();
    assertThat(second.isOpen()).isTrue();
  }

  @Test
  void slowFrame_keepsItsRoom_whileItArrives() throws IOException {
    frames.claim(first, 60, 0);
    frames.renew(first, TIMEOUT - 1);

    assertThat(frames.claim(second, 60, TIMEOUT)).isFalse();

    assertThat(first.isOpen()).isTrue();
  }

  @Test
  void longestWaitingLink_getsRoomFirst_unlessItIsClosed() throws IOException {
    frames.claim(first, 60, 0);
    assertThat(frames.claim(second, 60, 0)).isFalse();
    frames.release(first);
    assertThat(frames.claim(first, 60, 0)).isFalse();

    second.close();

    assertThat(frames.claim(first, 60, 0)).isTrue();
  }
}

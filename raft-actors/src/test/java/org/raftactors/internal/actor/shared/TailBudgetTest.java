package org.raftactors.internal.actor.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Division of the memory for tails among the replicas. */
class TailBudgetTest {

  private @Nullable ActorTestKit kit;

  private TailBudget tails(String memory) {
    ActorTestKit made =
        ActorTestKit.create(
            ConfigFactory.parseString("raft-actors.tails.memory = " + memory)
                .withFallback(ConfigFactory.load()));
    kit = made;
    return TailBudget.get(made.system());
  }

  @AfterEach
  void stop() {
    if (kit != null) {
      kit.shutdownTestKit();
    }
  }

  @Test
  void replicas_haveEqualShares_asTheyComeAndGo() {
    TailBudget tails = tails("1 MiB");

    tails.join();
    assertThat(tails.share()).isEqualTo(1 << 20);
    tails.join();
    tails.join();
    tails.join();
    assertThat(tails.share()).isEqualTo(256 << 10);
    tails.leave();
    tails.leave();
    assertThat(tails.share()).isEqualTo(512 << 10);
  }

  @Test
  void share_hasAUsefulMinimum() {
    TailBudget tails = tails("100 KiB");

    for (int i = 0; i < 1_000; i++) {
      tails.join();
    }

    assertThat(tails.share()).isEqualTo(64 << 10);
  }

  @Test
  void auto_isAPartOfTheHeap() {
    assertThat(tails("auto").share()).isEqualTo(Runtime.getRuntime().maxMemory() / 32);
  }

  @Test
  void tooSmallBudget_isRefusedNamingTheKey() {
    assertThatThrownBy(() -> tails("1 KiB"))
        .isInstanceOf(ConfigException.BadValue.class)
        .hasMessageContaining("raft-actors.tails.memory")
        .hasMessageContaining("at least 64 KiB");
  }
}

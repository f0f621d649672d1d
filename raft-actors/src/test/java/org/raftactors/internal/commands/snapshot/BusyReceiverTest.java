package org.raftactors.internal.commands.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.internal.commands.snapshot.Fixtures.ONE;
import static org.raftactors.internal.commands.snapshot.Fixtures.TWO;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.RaftPartition;
import org.raftactors.internal.support.codec.SnapshotMessage;
import org.raftactors.internal.support.codec.SnapshotMessage.Outcome;
import org.raftactors.internal.support.settings.SnapshotSettings;

/**
 * A sender whose receiver has no permit. Its clock is the test's, so it repeats nothing unasked.
 */
class BusyReceiverTest {

  private static final Duration CEILING = Duration.ofSeconds(60);
  private static final Duration TIMEOUT = Duration.ofHours(1);

  private final ActorTestKit kit = ActorTestKit.create();
  private final TestProbe<RaftPartition.Command> shell = kit.createTestProbe();
  private final TestProbe<RaftPartition.Command> receiver = kit.createTestProbe();
  private final AtomicLong nanos = new AtomicLong();

  private Snapshots source;

  @BeforeEach
  void offer(@TempDir Path root) throws IOException {
    source = Fixtures.local(root, ONE);
    Fixtures.write(source, 20, Fixtures.state(1, 10));
    startSender();
  }

  private void startSender() {
    kit.spawn(
        SnapshotSender.create(
            Fixtures.spec(ONE),
            new SnapshotSettings(
                "", "", 0, 1, 1, TIMEOUT, 0, 2, 4_096, 16_384, Duration.ofMillis(100), TIMEOUT),
            source,
            SnapshotLimits.get(kit.system()),
            new SnapshotSender.Order(TWO, receiver.ref(), 1, 5),
            nanos::get,
            shell.ref()));
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  private SnapshotMessage nextOffer() {
    return receiver.expectMessageClass(SnapshotMessage.class, CEILING);
  }

  private static void answer(SnapshotMessage message, Outcome outcome) {
    SnapshotMessage.Offer offer = (SnapshotMessage.Offer) message.body();
    offer
        .sender()
        .tell(
            new SnapshotMessage(
                message.group(), TWO, ONE, new SnapshotMessage.Ended(offer.file(), outcome)));
  }

  @Test
  void sender_offersAgain_untilTheReceiverHasRoom() {
    answer(nextOffer(), Outcome.BUSY);
    answer(nextOffer(), Outcome.BUSY);
    answer(nextOffer(), Outcome.DELIVERED);

    assertThat(shell.expectMessageClass(SnapshotEvent.SendEnded.class, CEILING).delivered())
        .isTrue();
  }

  @Test
  void sender_givesUp_whenOthersWaitForItsPermit() {
    SnapshotMessage offer = nextOffer();
    Permits sends = SnapshotLimits.get(kit.system()).sends();
    CompletableFuture<Boolean> granted = new CompletableFuture<>();
    sends.request(() -> {});
    sends.request(() -> granted.complete(true));
    answer(offer, Outcome.BUSY);

    assertThat(granted).succeedsWithin(CEILING);
  }

  @Test
  void nextSender_checksTheFileAgain_unlessTheReceiverWasBusy() {
    SnapshotMessage offer = nextOffer();
    long checkedOnce = source.effort().sample().passes();
    endWith(offer, Outcome.BUSY);

    startSender();
    offer = nextOfferOfAnotherSender(offer);
    assertThat(source.effort().sample().passes()).isEqualTo(checkedOnce);
    endWith(offer, Outcome.DAMAGED);

    startSender();
    nextOfferOfAnotherSender(offer);
    assertThat(source.effort().sample().passes()).isGreaterThan(checkedOnce);
  }

  private void endWith(SnapshotMessage offer, Outcome outcome) {
    nanos.addAndGet(Duration.ofMillis(50).toNanos());
    answer(offer, outcome);
    shell.expectMessageClass(SnapshotEvent.SendEnded.class, CEILING);
  }

  private SnapshotMessage nextOfferOfAnotherSender(SnapshotMessage earlier) {
    SnapshotMessage next = nextOffer();
    return next.equals(earlier) ? nextOfferOfAnotherSender(earlier) : next;
  }

  @Test
  void sender_givesUp_whenTheReceiverStaysBusy() {
    SnapshotMessage offer = nextOffer();
    nanos.set(Duration.ofMillis(50).toNanos());
    answer(offer, Outcome.BUSY);

    assertThat(shell.expectMessageClass(SnapshotEvent.SendEnded.class, CEILING).detail())
        .contains("BUSY");
  }
}

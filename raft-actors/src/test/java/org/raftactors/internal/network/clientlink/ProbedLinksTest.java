package org.raftactors.internal.network.clientlink;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.network.clientlink.ClientLinks.Offer;
import org.raftactors.internal.support.codec.ClientFrame;
import org.raftactors.internal.support.codec.LinkAddress;

class ProbedLinksTest {

  private static final ActorTestKit KIT =
      ActorTestKit.create(
          ConfigFactory.parseString(
              """
              pekko.actor.provider = remote
              pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
              """));

  /** No link is opened to this address, because nothing is sent. */
  private static final Optional<Offer> OFFER =
      Optional.of(new Offer(ClientFrame.VERSION, new LinkAddress("127.0.0.1", 1, 2, 3), 0, false));

  private final AtomicLong now = new AtomicLong();
  private final ProbedLinks links = new ProbedLinks(ClientLinks.get(KIT.system()), now::get);

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @Test
  void furtherClient_getsALinkOnlyAfterAnotherHasFallenSilent() {
    for (int client = 1; client <= ProbedLinks.MOST; client++) {
      assertThat(probe(client, OFFER)).isPresent();
    }
    assertThat(probe(0, OFFER)).isEmpty();
    now.addAndGet(ProbedLinks.REMEMBERED);
    assertThat(probe(1, OFFER)).isPresent();

    now.incrementAndGet();
    links.tick(any -> true);

    assertThat(links.offerFor(addressOf(1))).isPresent();
    assertThat(links.offerFor(addressOf(2))).isEmpty();
    assertThat(probe(0, OFFER)).isPresent();
  }

  @Test
  void olderReleaseAtTheSameAddress_endsTheLink() {
    assertThat(probe(1, OFFER)).isPresent();

    assertThat(probe(1, Optional.empty())).isEmpty();
    assertThat(links.linkTo(addressOf(1))).isNull();
  }

  private Optional<Offer> probe(int client, Optional<Offer> offer) {
    links.heard("n1", "web", addressOf(client), offer, () -> {});
    return links.offerFor(addressOf(client));
  }

  private static Address addressOf(int client) {
    return new Address("pekko", "test", "127.0.0.1", 1000 + client);
  }
}

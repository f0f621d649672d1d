package org.raftactors.examples.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.recipes.Machines.at;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.raftactors.KeyRange;
import org.raftactors.cluster.work.Outbox;
import org.raftactors.cluster.work.OutboxPacket;
import org.raftactors.examples.recipes.Transfers.Balance;
import org.raftactors.examples.recipes.Transfers.BalanceOf;
import org.raftactors.examples.recipes.Transfers.Command;
import org.raftactors.examples.recipes.Transfers.Numbers;
import org.raftactors.examples.recipes.Transfers.NumbersOf;
import org.raftactors.examples.recipes.Transfers.Open;
import org.raftactors.examples.recipes.Transfers.Outcome;
import org.raftactors.examples.recipes.Transfers.Relayed;
import org.raftactors.examples.recipes.Transfers.Send;
import org.raftactors.examples.recipes.Transfers.Status;

/** The rules of transfers, with commands that are delayed and duplicated at will. */
class TransferRulesTest {
  private static final List<String> ACCOUNTS = List.of("a", "b", "c", "d", "e");
  private static final String MISSING = "nobody";

  private record Proposal(OutboxPacket packet, boolean isDelivery) {}

  private Transfers lower = new Transfers();
  private @Nullable Transfers upper;
  private KeyRange moved = Machines.ALL;
  private long now;

  @Test
  void balances_stayExact_despiteLateCopiesSplitsAndMerges() {
    Random random = new Random(1);
    Map<String, Long> expected = new TreeMap<>();
    for (String account : ACCOUNTS) {
      apply(new Open(account, 1000));
      expected.put(account, 1000L);
    }
    List<Proposal> proposed = new ArrayList<>();
    for (int step = 0; step < 5000; step++) {
      String from = ACCOUNTS.get(random.nextInt(ACCOUNTS.size()));
      int drawn = random.nextInt(100);
      if (drawn < 10) {
        String to = drawn == 0 ? MISSING : ACCOUNTS.get(random.nextInt(ACCOUNTS.size()));
        long amount = 1L + random.nextInt(200);
        if (apply(new Send(from, to, amount)) == Status.ACCEPTED && !to.equals(MISSING)) {
          expected.merge(from, -amount, Long::sum);
          expected.merge(to, amount, Long::sum);
        }
      } else if (drawn < 30) {
        oldest(from).forEach(delivery -> proposed.add(new Proposal(delivery, true)));
      } else if (drawn < 31) {
        splitOrMerge(random.nextLong());
      } else if (!proposed.isEmpty()) {
        // Most commands are recent, but a copy of any earlier command may still arrive.
        int window = drawn < 85 ? Math.min(8, proposed.size()) : proposed.size();
        relay(proposed.get(proposed.size() - 1 - random.nextInt(window)), proposed);
      }
    }
    ACCOUNTS.forEach(this::finishAll);

    assertThat(ACCOUNTS.stream().mapToLong(each -> balance(each).available()).sum())
        .isEqualTo(5000);
    expected.forEach((account, sum) -> assertThat(balance(account)).isEqualTo(new Balance(sum, 0)));
  }

  @Test
  void refusal_staysFinal_afterTheTargetWasOpened() {
    apply(new Open("a", 10));
    OutboxPacket delivery = send("a", "b", 7);
    assertThat(balance("a")).isEqualTo(new Balance(3, 7));
    OutboxPacket refusal = deliver(delivery).orElseThrow();
    apply(new Open("b", 0));

    assertThat(deliver(delivery)).contains(refusal);
    relay(refusal);
    relay(refusal);

    assertThat(balance("a")).isEqualTo(new Balance(10, 0));
    assertThat(balance("b")).isEqualTo(new Balance(0, 0));
  }

  @Test
  void target_keepsRoomForItsRefunds() {
    apply(new Open("a", 10));
    apply(new Open("b", Long.MAX_VALUE));
    send("b", MISSING, 5);

    relay(deliver(send("a", "b", 1)).orElseThrow());

    assertThat(balance("a")).isEqualTo(new Balance(10, 0));
    assertThat(balance("b")).isEqualTo(new Balance(Long.MAX_VALUE - 5, 5));
  }

  @Test
  void send_isRefused_beyondItsBounds() {
    apply(new Open("a", 1000));
    assertThat(apply(new Open("a", 5))).isEqualTo(Status.REFUSED);
    for (long amount : List.of(0L, -1L, 1001L)) {
      assertThat(apply(new Send("a", "b", amount))).isEqualTo(Status.REFUSED);
    }
    for (int i = 0; i < 100; i++) {
      assertThat(apply(new Send("a", "b", 1))).isEqualTo(Status.ACCEPTED);
    }
    assertThat(apply(new Send("a", "b", 1))).isEqualTo(Status.BUSY);
    KeyRange other = new KeyRange(Machines.ALL.space(), 0, 0);
    assertThat(lower.apply(at(0, other), new Send("a", "c", 1)))
        .isEqualTo(new Outcome(Status.WRONG_KEY));
  }

  @Test
  void reusedNumber_stopsItsPair_afterTheSourceWasRestoredFromAnOlderState() {
    apply(new Open("a", 10));
    apply(new Open("b", 0));
    Transfers source = Machines.copy(lower, new Transfers());
    assertThat(deliver(send("a", "b", 7))).isPresent();
    assertThat(source.query(new NumbersOf("a", "b")))
        .isEqualTo(new Numbers(new Outbox.Numbers(0, 0, 0)));
    assertThat(lower.query(new NumbersOf("b", "a")))
        .isEqualTo(new Numbers(new Outbox.Numbers(0, 0, 1)));

    source.apply(at(1000), new Send("a", "b", 7));
    OutboxPacket second = deliveries(source).get(0);

    assertThat(source.query(new NumbersOf("a", "b")))
        .isEqualTo(new Numbers(new Outbox.Numbers(1, 0, 0)));
    assertThat(deliver(second)).isEmpty();
    assertThat(balance("b")).isEqualTo(new Balance(7, 0));
  }

  private void relay(Proposal proposal, List<Proposal> proposed) {
    if (proposal.isDelivery()) {
      deliver(proposal.packet()).ifPresent(next -> proposed.add(new Proposal(next, false)));
    } else {
      relay(proposal.packet());
    }
  }

  private OutboxPacket relay(OutboxPacket packet) {
    return ((Relayed) owner(packet.key()).apply(at(++now), new Relayed(packet))).packet();
  }

  /** Returns the settlement, unless the delivery was out of turn. */
  private Optional<OutboxPacket> deliver(OutboxPacket delivery) {
    return delivery.settlement(relay(delivery));
  }

  private void finishAll(String account) {
    for (List<OutboxPacket> open = oldest(account); !open.isEmpty(); open = oldest(account)) {
      relay(deliver(open.get(0)).orElseThrow());
      assertThat(oldest(account)).doesNotContain(open.get(0));
    }
  }

  private void splitOrMerge(long boundary) {
    if (upper == null) {
      moved = new KeyRange(Machines.ALL.space(), boundary, -1);
      upper = Machines.copy(lower.split(moved), new Transfers());
    } else {
      lower.merge(Machines.copy(upper, new Transfers()));
      upper = null;
    }
    lower = Machines.copy(lower, new Transfers());
  }

  private OutboxPacket send(String from, String to, long amount) {
    apply(new Send(from, to, amount));
    return oldest(from).stream().filter(one -> one.key().equals(to)).findFirst().orElseThrow();
  }

  private Status apply(Command command) {
    return ((Outcome) owner(command.account()).apply(at(++now), command)).status();
  }

  /** Returns the next deliveries of the partition that owns an account. */
  private List<OutboxPacket> oldest(String account) {
    return deliveries(owner(account));
  }

  private static List<OutboxPacket> deliveries(Transfers partition) {
    return ((Relayed) partition.query(new Relayed(OutboxPacket.scan()))).packet().deliveries();
  }

  private Balance balance(String account) {
    return (Balance) owner(account).query(new BalanceOf(account));
  }

  private Transfers owner(String account) {
    return upper != null && moved.contains(account) ? upper : lower;
  }
}

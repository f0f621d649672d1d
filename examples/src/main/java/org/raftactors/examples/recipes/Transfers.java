package org.raftactors.examples.recipes;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedStage;
import static org.raftactors.examples.recipes.KeyWorker.keyOf;
import static org.raftactors.examples.recipes.Outcomes.answered;
import static org.raftactors.examples.recipes.Outcomes.committed;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.FrozenMap;
import org.raftactors.KeyRange;
import org.raftactors.PlainCodecs;
import org.raftactors.ReadLevel;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;

/**
 * Accounts with transfers between partitions. A transfer takes three commands: {@link Send} debits
 * the source, {@link Deliver} credits the target, and {@link Settle} closes or refunds the
 * transfer. Callers propose only the first command, and the {@link #relay} proposes the others.
 */
public final class Transfers
    implements StateMachine<Transfers.Command, Transfers.Query, Transfers.Result> {

  /** The transfers from one account to another are numbered from 1, without gaps. */
  public record Transfer(String from, String to, long number, long amount, Instant sentAt) {
    public Transfer {
      requireNonNull(from);
      requireNonNull(to);
      requireNonNull(sentAt);
    }
  }

  /** Each command changes the state of one account. */
  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({
    @JsonSubTypes.Type(value = Open.class, name = "open"),
    @JsonSubTypes.Type(value = Send.class, name = "send"),
    @JsonSubTypes.Type(value = Deliver.class, name = "deliver"),
    @JsonSubTypes.Type(value = Settle.class, name = "settle")
  })
  public sealed interface Command {
    String account();
  }

  /** Opens an account, unless it exists. */
  public record Open(String account, long balance) implements Command {
    public Open {
      requireNonNull(account);
    }
  }

  /** Begins a transfer. Propose it with a request id or in a session, so that it counts once. */
  public record Send(String account, String to, long amount) implements Command {
    public Send {
      requireNonNull(account);
      requireNonNull(to);
    }
  }

  /** Offers a transfer to its target. It is safe to retry. */
  public record Deliver(Transfer transfer) implements Command {
    public Deliver {
      requireNonNull(transfer);
    }

    @Override
    public String account() {
      return transfer.to();
    }
  }

  /** Tells the source what the target has decided. It is safe to retry. */
  public record Settle(Transfer transfer, boolean accepted) implements Command {
    public Settle {
      requireNonNull(transfer);
    }

    @Override
    public String account() {
      return transfer.from();
    }
  }

  /** Each query reads the state of one key. */
  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({
    @JsonSubTypes.Type(value = BalanceOf.class, name = "balance"),
    @JsonSubTypes.Type(value = NumbersOf.class, name = "numbers"),
    @JsonSubTypes.Type(value = Scan.class, name = "scan")
  })
  public sealed interface Query {
    String key();
  }

  /** Asks for the {@link Balance} of an account. A missing account has nothing. */
  public record BalanceOf(String account) implements Query {
    @Override
    public String key() {
      return keyOf(account);
    }
  }

  /** Asks for the {@link Numbers} that an account has stored about another account. */
  public record NumbersOf(String account, String other) implements Query {
    @Override
    public String key() {
      return keyOf(account);
    }
  }

  /** Asks for the {@link Oldest} open transfers of the accounts that share a key. */
  public record Scan(String key) implements Query {}

  /** Commands return an {@link Outcome}, and each query names its result. */
  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({
    @JsonSubTypes.Type(value = Outcome.class, name = "outcome"),
    @JsonSubTypes.Type(value = Balance.class, name = "balance"),
    @JsonSubTypes.Type(value = Numbers.class, name = "numbers"),
    @JsonSubTypes.Type(value = Oldest.class, name = "oldest")
  })
  public sealed interface Result {}

  /** What a command has done. A retry of {@link Deliver} gets the first status again. */
  public enum Status {
    ACCEPTED,
    REFUSED,
    /** The pair has too many open transfers. Send again later, with a new request id. */
    BUSY,
    /** The transfer is not the next of its pair, so nothing is known about its fate. */
    OUT_OF_TURN,
    /** The caller has computed another key for the account. */
    WRONG_KEY
  }

  /** The status of a command, and the number of its transfer or 0. */
  public record Outcome(Status status, long number) implements Result {}

  /** The money that an account can spend, and the money that it has sent but not settled. */
  public record Balance(long available, long inFlight) implements Result {}

  /** The last transfers that an account has sent to, settled with and received from another. */
  public record Numbers(long sent, long settled, long received) implements Result {}

  /** The oldest open transfer of each pair. */
  public record Oldest(List<Transfer> transfers) implements Result {}

  /** The application, which must be the main application if its partitions are to split. */
  public static final RaftApplication<Command, Query, Result> APPLICATION =
      RaftApplication.of(
          new Codecs<>(
                  CborCodec.evolving(Command.class).strict(),
                  CborCodec.evolving(Query.class).strict(),
                  CborCodec.evolving(Result.class))
              .withKeys(command -> keyOf(command.account()), Query::key),
          partition -> new Transfers());

  static final int MOST_OPEN_PER_PAIR = 100;
  private static final int MOST_PAIRS_PER_SCAN = 256;

  /** Names what one account stores about another account. */
  private record Pair(String key, String account, String other) {
    static final Comparator<Pair> ORDER =
        Comparator.comparing(Pair::key).thenComparing(Pair::account).thenComparing(Pair::other);

    static Pair of(String account, String other) {
      return new Pair(keyOf(account), account, other);
    }
  }

  /** The open transfers of a pair, oldest first. An empty outbox is not stored. */
  private record Outbox(List<Transfer> transfers) {}

  private record Receipt(Transfer transfer, Status status) {}

  private static final Codec<Pair> PAIR = CborCodec.evolving(Pair.class);
  private static final Codec<Balance> BALANCE = CborCodec.evolving(Balance.class);
  private static final Codec<Long> NUMBER = CborCodec.evolving(Long.class);
  private static final Codec<Outbox> OUTBOX = CborCodec.evolving(Outbox.class);
  private static final Codec<Receipt> RECEIPT = CborCodec.evolving(Receipt.class);

  private final FrozenMap<String, Balance> balances = FrozenMap.create();
  private final FrozenMap<Pair, Long> lastSent = FrozenMap.create(Pair.ORDER);
  private final FrozenMap<Pair, Outbox> outboxes = FrozenMap.create(Pair.ORDER);
  private final FrozenMap<Pair, Receipt> lastReceived = FrozenMap.create(Pair.ORDER);

  /** Returns the worker that finishes transfers. Run it on every node. */
  public static KeyWorker<Transfer> relay(RaftClient<Command, Query, Result> client) {
    return new KeyWorker<>(
        key ->
            client
                .read(new Scan(key), ReadLevel.LINEARIZABLE)
                .thenApply(read -> ((Oldest) answered(read)).transfers()),
        transfer -> finish(client, transfer));
  }

  // #finish
  private static CompletionStage<Boolean> finish(
      RaftClient<Command, Query, Result> client, Transfer transfer) {
    return client
        .propose(new Deliver(transfer))
        .thenCompose(
            delivery -> {
              // Any outcome but Committed throws, and leaves the transfer open for the next round.
              Status status = ((Outcome) committed(delivery)).status();
              if (status != Status.ACCEPTED && status != Status.REFUSED) {
                return completedStage(false);
              }
              return client
                  .propose(new Settle(transfer, status == Status.ACCEPTED))
                  .thenApply(settled -> ((Outcome) committed(settled)).status() == Status.ACCEPTED);
            });
  }

  // #finish

  @Override
  public Outcome apply(ApplyContext context, Command command) {
    if (!context.owns(keyOf(command.account()))) {
      return new Outcome(Status.WRONG_KEY, 0);
    }
    if (command instanceof Send send) {
      return send(send, context.timestamp());
    }
    if (command instanceof Deliver deliver) {
      return new Outcome(deliver(deliver.transfer()), deliver.transfer().number());
    }
    if (command instanceof Settle settle) {
      return new Outcome(settle(settle.transfer(), settle.accepted()), settle.transfer().number());
    }
    Open open = (Open) command;
    if (open.balance() < 0 || balances.get(open.account()) != null) {
      return new Outcome(Status.REFUSED, 0);
    }
    balances.put(open.account(), new Balance(open.balance(), 0));
    return new Outcome(Status.ACCEPTED, 0);
  }

  private Outcome send(Send send, Instant now) {
    if (send.amount() <= 0 || send.amount() > balanceOf(send.account()).available()) {
      return new Outcome(Status.REFUSED, 0);
    }
    Pair pair = Pair.of(send.account(), send.to());
    List<Transfer> open = openOf(pair);
    if (open.size() >= MOST_OPEN_PER_PAIR) {
      return new Outcome(Status.BUSY, 0);
    }
    long number = lastSent.update(pair, last -> last == null ? 1 : last + 1);
    Transfer transfer = new Transfer(send.account(), send.to(), number, send.amount(), now);
    outboxes.put(pair, new Outbox(Stream.concat(open.stream(), Stream.of(transfer)).toList()));
    add(send.account(), -send.amount(), send.amount());
    return new Outcome(Status.ACCEPTED, number);
  }

  // #deliver
  private Status deliver(Transfer transfer) {
    Pair pair = Pair.of(transfer.to(), transfer.from());
    Receipt last = lastReceived.get(pair);
    if (last != null && last.transfer().equals(transfer)) {
      return last.status(); // A retry gets the first decision, even if that was a refusal.
    }
    if (transfer.number() != numberOf(last) + 1) {
      return Status.OUT_OF_TURN;
    }
    Status status = canTake(transfer.to(), transfer.amount()) ? Status.ACCEPTED : Status.REFUSED;
    if (status == Status.ACCEPTED) {
      add(transfer.to(), transfer.amount(), 0);
    }
    lastReceived.put(pair, new Receipt(transfer, status));
    return status;
  }

  // #deliver

  /** Money in flight counts towards the limit, so that a refund can never overflow. */
  private boolean canTake(String account, long amount) {
    Balance balance = balances.get(account);
    return balance != null
        && amount > 0
        && amount <= Long.MAX_VALUE - balance.available() - balance.inFlight();
  }

  private Status settle(Transfer transfer, boolean accepted) {
    Pair pair = Pair.of(transfer.from(), transfer.to());
    List<Transfer> open = openOf(pair);
    if (open.isEmpty() || !open.get(0).equals(transfer)) {
      return Status.OUT_OF_TURN;
    }
    if (open.size() == 1) {
      outboxes.remove(pair);
    } else {
      outboxes.put(pair, new Outbox(List.copyOf(open.subList(1, open.size()))));
    }
    add(transfer.from(), accepted ? 0 : transfer.amount(), -transfer.amount());
    return Status.ACCEPTED;
  }

  private void add(String account, long available, long inFlight) {
    Balance old = balanceOf(account);
    balances.put(account, new Balance(old.available() + available, old.inFlight() + inFlight));
  }

  private Balance balanceOf(String account) {
    return requireNonNullElse(balances.get(account), new Balance(0, 0));
  }

  private List<Transfer> openOf(Pair pair) {
    Outbox outbox = outboxes.get(pair);
    return outbox == null ? List.of() : outbox.transfers();
  }

  private static long numberOf(@Nullable Receipt receipt) {
    return receipt == null ? 0 : receipt.transfer().number();
  }

  @Override
  public Result query(Query query) {
    if (query instanceof BalanceOf of) {
      return balanceOf(of.account());
    }
    if (query instanceof NumbersOf of) {
      Pair pair = Pair.of(of.account(), of.other());
      long sent = requireNonNullElse(lastSent.get(pair), 0L);
      return new Numbers(sent, sent - openOf(pair).size(), numberOf(lastReceived.get(pair)));
    }
    Pair first = new Pair(query.key(), "", "");
    Pair end = new Pair(query.key() + '\0', "", "");
    return new Oldest(
        outboxes.page(first, end, MOST_PAIRS_PER_SCAN).values().stream()
            .map(outbox -> outbox.transfers().get(0))
            .toList());
  }

  // #snapshot
  @Override
  public SnapshotView snapshot() {
    return balances
        .snapshot(PlainCodecs.TEXT, BALANCE)
        .andThen(lastSent.snapshot(PAIR, NUMBER))
        .andThen(outboxes.snapshot(PAIR, OUTBOX))
        .andThen(lastReceived.snapshot(PAIR, RECEIPT));
  }

  @Override
  public void restore(SnapshotReader in) throws IOException {
    InputStream state = in.state();
    balances.restore(state, PlainCodecs.TEXT, BALANCE);
    lastSent.restore(state, PAIR, NUMBER);
    outboxes.restore(state, PAIR, OUTBOX);
    lastReceived.restore(state, PAIR, RECEIPT);
  }

  // #snapshot

  @Override
  public boolean isDivisible() {
    return true;
  }

  @Override
  public Transfers split(KeyRange moving) {
    Transfers child = new Transfers();
    balances.moveTo(child.balances, account -> moving.contains(keyOf(account)));
    lastSent.moveTo(child.lastSent, pair -> moving.contains(pair.key()));
    outboxes.moveTo(child.outboxes, pair -> moving.contains(pair.key()));
    lastReceived.moveTo(child.lastReceived, pair -> moving.contains(pair.key()));
    return child;
  }

  @Override
  public void merge(StateMachine<Command, Query, Result> other) {
    Transfers source = (Transfers) other;
    source.balances.forEach(balances::put);
    source.lastSent.forEach(lastSent::put);
    source.outboxes.forEach(outboxes::put);
    source.lastReceived.forEach(lastReceived::put);
  }
}

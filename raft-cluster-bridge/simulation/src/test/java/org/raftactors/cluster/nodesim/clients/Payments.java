package org.raftactors.cluster.nodesim.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.raftactors.ProposalResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.nodesim.calls.WithCalls;
import org.raftactors.cluster.nodesim.judges.Progress;
import org.raftactors.cluster.nodesim.machine.Application;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.money.Flaw;
import org.raftactors.cluster.nodesim.money.Money;
import org.raftactors.cluster.nodesim.money.Order;
import org.raftactors.cluster.nodesim.money.Order.Kind;
import org.raftactors.cluster.nodesim.money.Pair;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.state.Recording;
import org.raftactors.cluster.nodesim.state.Spills;
import org.raftactors.cluster.nodesim.state.Switch;

/** The clients that deposit money and pay it to other accounts, in one cluster. */
public final class Payments {

  /** Decides whether targets refuse messages, which is otherwise drawn for each cluster. */
  public static final String REFUSALS = "simulation.refused-messages";

  /**
   * The milliseconds between two reads of a backup, which make the partitions of an older one
   * differ in age.
   */
  public static final String BACKUP_PAUSE = "simulation.pause-in-backups";

  /** Counts the payments that a peak has got committed. */
  public static final String IN_A_PEAK = "money: payment in a peak";

  private static final Duration SURGE = Duration.ofMillis(300);

  private final Site site;
  private final Calls calls;
  private final Backups backups;
  private final Money money;
  private final RandomGenerator random;
  private final RandomGenerator ofBusyPairs;
  private final PairOperator operator;
  private final Optional<LateRetries> retries;
  private final Optional<Reminders> reminders;
  private final Optional<ProjectedRows> rows;
  private final Optional<CallLoad> callLoad;
  private final List<String> mainAccounts;
  private final boolean hasSecond;
  private final boolean refusals;
  private final boolean batches;
  private boolean loading;
  private int orders;

  Payments(Site site, Calls calls, Backups backups) {
    this.site = site;
    this.calls = calls;
    this.backups = backups;
    this.money = calls.chronicle.money();
    this.random = calls.world.random("payments of " + calls.chronicle.cluster());
    this.ofBusyPairs = calls.world.random("busy pairs of " + calls.chronicle.cluster());
    this.mainAccounts =
        Recording.isIn(site.shape().settings()) ? Bank.MAIN_ACCOUNTS : Bank.ACCOUNTS;
    this.hasSecond = SecondLedger.isIn(site.shape().settings());
    this.refusals = (boolean) site.shape().settings().getOrDefault(REFUSALS, random.nextBoolean());
    this.batches =
        site.shape().settings().containsKey(Spills.SETTING)
            || Recording.isIn(site.shape().settings());
    Recording.quietTime(site.shape().settings()).ifPresent(any -> money.expectForgetting());
    money.expectHolds(
        Recording.isIn(site.shape().settings()), Application.namesKeys(site.shape().settings()));
    this.operator = new PairOperator(calls, this);
    this.retries =
        Optional.of(site.shape().settings())
            .filter(Recording::isIn)
            .map(settings -> new LateRetries(settings, calls, this::newId));
    this.reminders = retries.map(any -> new Reminders(calls, this));
    this.rows = retries.map(any -> new ProjectedRows(calls));
    this.callLoad =
        Optional.of(site.shape().settings())
            .filter(WithCalls::isIn)
            .map(any -> new CallLoad(site, calls, this));
    next();
  }

  Money money() {
    return money;
  }

  Duration pauseInBackups() {
    return Duration.ofMillis((int) site.shape().settings().getOrDefault(BACKUP_PAUSE, 50));
  }

  boolean wantsAnOlderBackup() {
    boolean drawn = calls.world.random("age of a backup at " + calls.world.now()).nextBoolean();
    return (boolean) site.shape().settings().getOrDefault(BackupAction.OLDER, drawn);
  }

  void load(boolean on) {
    loading = on;
  }

  /** A long pause lets partitions sleep, and leaves a forgotten message without a successor. */
  private void next() {
    long millis = random.nextInt(60) == 0 ? random.nextInt(2_000, 8_000) : random.nextInt(350);
    calls.world.after(Duration.ofMillis(millis), this::next);
    if (loading && random.nextInt(40) == 0) {
      burst(Duration.ofMillis(5), 12);
    } else if (loading && random.nextInt(4) == 0) {
      operator.look();
    }
    if (loading && reminders.isPresent() && ofBusyPairs.nextInt(15) == 0) {
      keepAPairBusy();
    }
    request();
  }

  /** Lets the messages of one pair meet in a round, and meet the letters of earlier rounds. */
  private void keepAPairBusy() {
    String from = Bank.ACCOUNTS.get(ofBusyPairs.nextInt(1, Bank.ACCOUNTS.size()));
    String to = Bank.ACCOUNTS.get(ofBusyPairs.nextInt(Bank.ACCOUNTS.size()));
    for (int left = 10; left > 0; left--) {
      calls.world.after(
          ofBusyPairs.nextLong(Duration.ofMillis(20).toNanos()), () -> pay(from, to, () -> {}));
    }
  }

  /** Makes payments without money, so that each sends a message whatever the balances are. */
  public void peak(int payments, Duration within, RandomGenerator choices) {
    for (int left = payments; left > 0; left--) {
      String from = Bank.ACCOUNTS.get(choices.nextInt(1, Bank.ACCOUNTS.size()));
      String to = Bank.ACCOUNTS.get(choices.nextInt(Bank.ACCOUNTS.size()));
      calls.world.after(
          choices.nextLong(within.toNanos()),
          () -> pay(from, to, () -> calls.world.count(IN_A_PEAK)));
    }
  }

  private void pay(String from, String to, Runnable committed) {
    Caller at = loading ? calls.anyCaller() : null;
    if (at != null) {
      calls.judge(
          send(at, new Order(from, Kind.PAY, newId(), 0, to)),
          isCommitted -> {
            if (isCommitted) {
              committed.run();
            }
          });
    }
  }

  /** Makes many requests around another step, and perhaps no further request in this storm. */
  void surge(boolean isLast) {
    burst(SURGE, 40);
    if (isLast) {
      calls.world.after(SURGE, () -> loading = false);
    }
  }

  /** Makes many requests in a short time, so that an entry delivers several messages. */
  private void burst(Duration within, int requests) {
    for (int left = requests; left > 0; left--) {
      calls.world.after(random.nextLong(within.toNanos()), this::request);
    }
  }

  private void request() {
    Caller at = loading ? calls.anyCaller() : null;
    if (at == null) {
      return;
    }
    retries.ifPresent(each -> each.sendSometimes(at));
    rows.ifPresent(ProjectedRows::resetSometimes);
    callLoad.ifPresent(CallLoad::operateSometimes);
    Order order = orAReminderOrCall(anyOrder());
    if (batches && random.nextInt(8) == 0) {
      sendBatch(at, order.account());
    } else if (random.nextInt(4) > 0) {
      calls.watch(send(at, order));
    } else {
      retries.ifPresent(each -> each.endSometimes(order, at));
      sendWithId(at, order);
      calls.later(Duration.ofSeconds(3), again -> sendWithId(again, order));
    }
  }

  private Order anyOrder() {
    List<String> accounts =
        hasSecond && random.nextInt(4) == 0 ? Bank.SECOND_ACCOUNTS : mainAccounts;
    String account = accounts.get(random.nextInt(1, accounts.size()));
    if (random.nextInt(orders < 20 ? 2 : 6) == 0) {
      return new Order(account, Kind.DEPOSIT, newId(), random.nextInt(1, 1_000), "-");
    } else if (Bank.SHORT_LIVED.contains(account) && random.nextInt(5) < 2) {
      return new Order(account, Kind.CLOSE, newId(), 0, "-");
    }
    String id = newId() + (refusals && random.nextInt(25) == 0 ? Order.REFUSED : "");
    String to = accounts.get(random.nextInt(accounts.size()));
    return new Order(account, Kind.PAY, id, random.nextInt(1, 100), to);
  }

  private Order orAReminderOrCall(Order order) {
    Order drawn =
        callLoad
            .flatMap(each -> each.sometimesFor(order.account()))
            .or(() -> reminders.map(each -> each.sometimesInsteadOf(order)))
            .orElse(order);
    return drawn.equals(order) || !Switch.isPending(site)
        ? drawn
        : new Order(order.account(), Kind.DEPOSIT, newId(), 1, "-");
  }

  /** Tells whether a pair carries reminders, whose numbers no judge knows before they arrive. */
  boolean isForReminders(Pair pair) {
    return reminders.isPresent() && pair.from().equals(pair.to());
  }

  String newId() {
    return calls.chronicle.cluster() + ++orders;
  }

  /** Removes the cause for which an account refuses a credit, and tells if that has succeeded. */
  CompletableFuture<Boolean> permit(Caller at, String account, String id) {
    return send(at, new Order(account, Kind.PERMIT, newId(), 0, id));
  }

  CompletableFuture<Boolean> send(Caller at, Order order) {
    String key = order.account();
    return calls
        .call(at, order.toString(), () -> at.client(key).propose(key, order.toString()))
        .thenApply(
            result -> {
              boolean isCommitted = result instanceof ProposalResult.Committed<String>;
              if (isCommitted || result instanceof ProposalResult.Rejected<String>) {
                money.answered(order, isCommitted);
              }
              if (result instanceof Rejection no
                  && no.cause().equals(RejectCause.MESSAGES_DIFFER)) {
                calls.world.count(Money.HELD);
              }
              if (result instanceof ProposalResult.Committed<String> committed) {
                money.confirmed(order, committed.result());
              }
              return isCommitted;
            });
  }

  /** Lets a command that moves no money reach an account, and returns it before it can run. */
  Order sendBy(Flaw.Route route, Caller at, String sender, String account) {
    Order order =
        switch (route) {
          case REQUEST, REQUEST_WITH_ID -> new Order(account, Kind.PERMIT, newId(), 0, "-");
          case MESSAGE -> new Order(sender, Kind.PAY, newId(), 0, account);
          case SCHEDULED_COMMAND -> new Order(account, Kind.SCHEDULE, newId(), 0, "now");
        };
    if (route == Flaw.Route.REQUEST_WITH_ID) {
      sendWithId(at, order);
    } else {
      calls.watch(send(at, order));
    }
    return switch (route) {
      case REQUEST, REQUEST_WITH_ID -> order;
      case MESSAGE -> order.credit();
      case SCHEDULED_COMMAND -> order.reminder();
    };
  }

  /** Sends payments in one atomic batch. In half of the batches, the last command is refused. */
  private void sendBatch(Caller at, String key) {
    List<String> accounts = Bank.accountsBeside(key);
    List<Order> batch = new ArrayList<>();
    for (int left = random.nextInt(1, 4); left > 0; left--) {
      String to = accounts.get(random.nextInt(accounts.size()));
      batch.add(orAReminderOrCall(new Order(key, Kind.PAY, newId(), random.nextInt(1, 20), to)));
    }
    String last = newId() + (random.nextBoolean() ? Order.REFUSED : "");
    batch.add(new Order(key, Kind.DEPOSIT, last, 1, "-"));
    List<String> commands = batch.stream().map(Order::toString).toList();
    RequestId id = RequestId.of("batch " + last, "");
    calls.judge(
        calls.call(at, commands.toString(), () -> at.client(key).proposeAll(key, commands, id)),
        result -> {
          boolean isCommitted = result instanceof ProposalResult.Committed<?>;
          if (isCommitted || result instanceof ProposalResult.Rejected<?>) {
            calls.world.count("money: batch " + (isCommitted ? "committed" : "rejected"));
            batch.forEach(order -> money.answered(order, isCommitted));
          }
        });
  }

  static RequestId idOf(Order order) {
    return RequestId.of("order " + order.request(), "");
  }

  private void sendWithId(Caller at, Order order) {
    String key = order.account();
    RequestId id = retries.map(each -> each.idOf(order)).orElse(idOf(order));
    retries.ifPresent(each -> each.sent(order));
    calls.judge(
        calls.call(
            at, order.toString(), () -> at.client(key).proposeOnce(key, order.toString(), id)),
        result -> {
          if (result instanceof ProposalResult.Committed<String> committed) {
            money.confirmed(order, committed.result());
          }
        });
  }

  /**
   * Demands that the messages arrive which need no operator. No fault may last. A message is
   * excused if a node cannot write one of its accounts, which other judges are concerned with.
   */
  void demandArrivals() {
    List<Pair> free = money.pairs().stream().filter(pair -> !pair.mayStall()).toList();
    calls.world.count("money: arrivals demanded in a calm");
    calls.await(
        () -> free.stream().allMatch(pair -> pair.mayStall() || pair.missing().isEmpty()),
        Progress.PATIENCE);
    for (Pair pair : free) {
      Order missing = pair.mayStall() ? null : pair.missing().orElse(null);
      if (missing != null && isWritable(pair.from()) && isWritable(pair.to())) {
        calls.world.fail(Money.JUDGE, pair + " does not deliver " + missing + " in a calm");
      }
    }
    if (!Switch.isPending(site)) {
      callLoad.ifPresent(CallLoad::demandThatANewCallEnds);
    }
  }

  boolean isWritable(String account) {
    for (Machine machine : calls.nodes()) {
      var write = machine.isUp() ? permit(machine.process(), account, "-") : null;
      if (write == null || !calls.await(write::isDone, Calls.DEADLINE) || !write.join()) {
        return false;
      }
    }
    return !calls.nodes().isEmpty();
  }

  /** Demands that all messages arrive, and that the sum is exact. The cluster must have healed. */
  void finish() {
    if (callLoad.isPresent()) {
      operator.finish();
      callLoad.get().finish(backups, !Switch.isPending(site));
    }
    Optional<BadCommand> bad = BadCommand.in(site.shape().settings());
    if (bad.isPresent()) {
      operator.finish();
      new HealthyKeys(calls, this).demandBeside(bad.get(), operator);
    }
    if (site.shape().settings().containsKey(MassStall.SETTING)) {
      operator.finish();
      MassStall.demandDrain(calls, this);
    }
    if (reminders.isPresent()) {
      operator.finish();
      reminders.get().finish();
    }
    retries.ifPresent(each -> each.finish(backups));
    Optional<Duration> quiet = Recording.quietTime(site.shape().settings());
    if (quiet.isPresent()) {
      operator.finish();
      EndedKeys.demandForgetting(calls, this, backups, quiet.get());
    }
    int booked;
    Backup atRest;
    do { // A request from the last storm may still be applied.
      booked = money.booked();
      operator.finish();
      atRest = callLoad.map(each -> each.demandDrain(backups)).orElseGet(backups::demandOne);
    } while (money.booked() != booked);
    money.demandExact(atRest.books());
    if (rows.isPresent()) {
      rows.get().finish(atRest.books());
    }
  }
}

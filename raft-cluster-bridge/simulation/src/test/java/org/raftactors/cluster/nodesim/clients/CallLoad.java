package org.raftactors.cluster.nodesim.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.nodesim.calls.Provider;
import org.raftactors.cluster.nodesim.calls.ProviderFault;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.money.CallHistory;
import org.raftactors.cluster.nodesim.money.CallHistory.Call;
import org.raftactors.cluster.nodesim.money.Flaw;
import org.raftactors.cluster.nodesim.money.Order;
import org.raftactors.cluster.nodesim.schedule.Site;

/**
 * Lets the accounts of one cluster make and cancel calls, and resumes the calls as its operator. It
 * judges that calls end when they can, and that {@code explain} names those that cannot.
 */
public final class CallLoad {

  /** Decides whether a run ends with an outage of the provider, which is otherwise drawn. */
  public static final String OUTAGE = "simulation.last-outage-of-the-provider";

  /** Lets a run end with an outcome for a key whose scheduled command throws. */
  public static final String FAILING_KEY = "simulation.last-outcome-at-a-failing-key";

  /** Counts the runs in which that outcome has had to wait. */
  public static final String HELD_BACK = "calls: outcome held back at a failing key";

  /** Counts the runs in which {@code explain} has described the backlog of an outage. */
  public static final String EXPLAINED = "calls: outage explained";

  /** Counts the runs in which {@code explain} has asked the operator to resume the calls. */
  public static final String HOLD_EXPLAINED = "calls: hold explained";

  /** Counts the backlogs that have drained after the faults. */
  public static final String DRAINED = "calls: backlog drained";

  private static final String WAITING = "calls-waiting";

  /** A failure postpones an old call by a minute, and a healed cluster may change a leader. */
  private static final Duration PATIENCE = Provider.LONGEST_ATTEMPT.plusSeconds(75);

  /** The time for each call of a backlog in a single place. */
  private static final Duration PER_CALL = Duration.ofMillis(200);

  private static final Duration ANSWER = Duration.ofSeconds(30);
  private static final int CALLS_IN_AN_OUTAGE = 12;

  /** No clock jumps so far. */
  private static final long NEVER_MILLIS = Duration.ofDays(10_000).toMillis();

  private final Site site;
  private final Calls calls;
  private final Payments payments;
  private final Provider provider;
  private final CallHistory history;
  private final RandomGenerator random;
  private final Optional<CallOperator> operator;
  private final boolean resumesInStorms;
  private final boolean endsWithAnOutage;
  private final boolean endsWithBadCustomers;

  CallLoad(Site site, Calls calls, Payments payments) {
    this.site = site;
    this.calls = calls;
    this.payments = payments;
    this.provider = site.part(Provider.class);
    this.history = calls.chronicle.money().calls();
    this.random = calls.world.random("calls of " + calls.chronicle.cluster());
    this.resumesInStorms = random.nextBoolean();
    this.endsWithAnOutage =
        (boolean) site.shape().settings().getOrDefault(OUTAGE, random.nextInt(4) == 0);
    this.endsWithBadCustomers =
        (boolean) site.shape().settings().getOrDefault(BadCustomers.SETTING, random.nextBoolean());
    // All clusters of a run draw alike, because one may inherit the pauses of another.
    boolean isDrawn = calls.world.random("operators of calls").nextBoolean();
    boolean operates =
        (boolean) site.shape().settings().getOrDefault(CallOperator.SETTING, isDrawn);
    this.operator = operates ? Optional.of(new CallOperator(calls)) : Optional.empty();
  }

  /** Draws a call or a cancellation for a third of the requests. */
  Optional<Order> sometimesFor(String account) {
    if (random.nextInt(3) > 0) {
      return Optional.empty();
    }
    List<Call> own =
        history.perhapsPending().stream()
            .filter(each -> each.order().account().equals(account))
            .toList();
    if (!own.isEmpty() && random.nextInt(4) == 0) {
      String id = own.get(random.nextInt(own.size())).id();
      return Optional.of(new Order(account, Order.Kind.CANCEL, payments.newId(), 0, id));
    }
    long untilTheDeadline =
        switch (random.nextInt(6)) {
          case 0 -> 0;
          case 1 -> NEVER_MILLIS;
          case 2 -> random.nextInt(1, 100);
          case 3 -> random.nextInt(1, 40_000);
          default -> random.nextInt(1, 5_000);
        };
    String id =
        payments.newId()
            + switch (random.nextInt(6)) {
              case 0 -> Order.SILENT;
              case 1 -> Order.CHAINED;
              default -> "";
            };
    return Optional.of(new Order(account, Order.Kind.CALL, id, untilTheDeadline, anyKind()));
  }

  private String anyKind() {
    return random.nextInt(3) == 0 ? Provider.MAIL : Provider.CHARGE;
  }

  /** This operator also resumes calls again, and in clusters that hold none. */
  void operateSometimes() {
    operator.ifPresent(CallOperator::actSometimes);
    if (resumesInStorms && random.nextInt(60) == 0) {
      calls.watch(resume());
    }
  }

  private CompletableFuture<?> resume() {
    history.resumed();
    calls.world.trace().add("operator", "resume in cluster " + calls.chronicle.cluster());
    return ask(RaftCluster::resume)
        .thenAccept(
            change ->
                change
                    .filter(ClusterChange.Accepted.class::isInstance)
                    .ifPresent(any -> history.confirmResumption()));
  }

  /** No fault may last. The call is excused if a node cannot write its account. */
  void demandThatANewCallEnds() {
    String account = Bank.ACCOUNTS.get(random.nextInt(Bank.ACCOUNTS.size()));
    Order order = new Order(account, Order.Kind.CALL, payments.newId(), 0, anyKind());
    Predicate<Call> isFree =
        call -> call.isOwed() && !payments.money().pair(account, account).mayStall();
    NodeProcess at = calls.anyNode();
    boolean mayBePaused = operator.filter(it -> it.mayHavePaused(order.other())).isPresent();
    if (at == null || history.mayBeHeld() || mayBePaused) {
      return;
    }
    CompletableFuture<Boolean> sent = payments.send(at, order);
    calls.await(sent::isDone, ANSWER);
    calls.world.count("calls: new call judged in a calm");
    if (!calls.await(() -> history.of(order).filter(isFree).isEmpty(), patience())
        && payments.isWritable(account)) {
      fail(history.of(order).orElseThrow() + " does not end in a calm");
    }
  }

  /** The cluster must have healed, and no pair be stalled. */
  void finish(Backups backups, boolean mayCall) {
    operator.ifPresent(CallOperator::finish);
    if (history.isHeld()) {
      demand(
          "explain does not ask for resume",
          all -> all.stream().anyMatch(each -> each.remedy().contains("`resume`")));
      calls.world.count(HOLD_EXPLAINED);
    }
    if (history.mayBeHeld()) {
      demandResumption();
    }
    var unused = demandDrain(backups);
    if (mayCall && endsWithAnOutage) {
      demandAnOutagesFinding();
      unused = demandDrain(backups);
    }
    if (mayCall && endsWithBadCustomers) {
      BadCustomers customers = new BadCustomers(calls, payments, provider);
      Provider.KINDS.forEach(customers::demandPromptAttempts);
      unused = demandDrain(backups);
    }
    demand("explain still reports calls", List::isEmpty);
    if (mayCall && (boolean) site.shape().settings().getOrDefault(FAILING_KEY, false)) {
      answerAFailingKey();
    }
  }

  /**
   * A failing key gets no attempts, so the key must begin to fail during an attempt. The handler
   * answers after at least half a second. The operator must then repair the key's pair.
   */
  private void answerAFailingKey() {
    NodeProcess at = calls.anyNode();
    if (at == null) {
      return;
    }
    provider.answersSlowly = true;
    String account = Bank.ACCOUNTS.get(random.nextInt(Bank.ACCOUNTS.size()));
    Order order = new Order(account, Order.Kind.CALL, payments.newId(), 0, anyKind());
    calls.watch(payments.send(at, order));
    calls.await(() -> history.of(order).filter(Call::wasAttempted).isPresent(), ANSWER);
    Order bad = payments.sendBy(Flaw.Route.SCHEDULED_COMMAND, at, account, account);
    Flaw throwing = new Flaw(Flaw.Kind.THROWING_LATE, Duration.ZERO, Flaw.Activity.COMPUTES);
    payments.money().spoil(bad, throwing);
    calls.world.runFor(Provider.LONGEST_ATTEMPT.plusSeconds(2));
    provider.answersSlowly = false;
    payments.money().flaws().fix(bad);
    if (history.of(order).filter(call -> call.wasAnswered() && call.isOwed()).isPresent()) {
      calls.world.count(HELD_BACK);
    }
  }

  private void demandResumption() {
    for (long end = calls.world.now() + PATIENCE.toNanos(); calls.world.now() < end; ) {
      calls.await(resume()::isDone, ANSWER);
      if (!history.mayBeHeld()) {
        return;
      }
      calls.world.runFor(Duration.ofSeconds(2));
    }
    fail("resume does not succeed, although everything has healed");
  }

  private void demandAnOutagesFinding() {
    Runnable end = provider.suffer(ProviderFault.PROVIDER_FAILS, 100);
    String account = Bank.ACCOUNTS.get(random.nextInt(Bank.ACCOUNTS.size()));
    String kind = anyKind();
    List<CompletableFuture<Boolean>> sent = new ArrayList<>();
    NodeProcess at = calls.anyNode();
    for (int left = CALLS_IN_AN_OUTAGE; left > 0 && at != null; left--) {
      sent.add(payments.send(at, new Order(account, Order.Kind.CALL, payments.newId(), 0, kind)));
    }
    calls.await(() -> sent.stream().allMatch(CompletableFuture::isDone), ANSWER);
    if (!history.owed().isEmpty()) {
      demand(
          "explain does not describe the failing calls of " + account,
          all ->
              all.size() == 1
                  && all.get(0).figures().getOrDefault("calls", 0L) == history.owed().size()
                  && List.of(kind, account, Provider.Unavailable.class.getSimpleName()).stream()
                      .allMatch(all.get(0).text()::contains));
      calls.world.count(EXPLAINED);
    }
    end.run();
  }

  private void demand(String problem, Predicate<List<Finding>> isRight) {
    long end = calls.world.now() + PATIENCE.toNanos();
    while (true) {
      var answer = ask(RaftCluster::explain);
      calls.await(answer::isDone, ANSWER);
      Optional<List<Finding>> findings =
          answer
              .getNow(Optional.empty())
              .map(
                  it ->
                      it.findings().stream().filter(each -> each.code().equals(WAITING)).toList());
      if (findings.filter(isRight).isPresent()) {
        return;
      } else if (calls.world.now() > end) {
        fail(problem + ", and says " + findings);
      }
      calls.world.runFor(Duration.ofSeconds(3));
    }
  }

  /** Returns a backup without any pending call. The cluster and the provider must have healed. */
  Backup demandDrain(Backups backups) {
    boolean hasBacklog = !history.owed().isEmpty();
    long end = calls.world.now() + patience().toNanos();
    if (!calls.await(() -> history.owed().isEmpty(), patience())) {
      fail(history.owed() + " do not end, although everything has healed");
    }
    while (true) { // Only the rows show whether a null outcome was stored.
      Backup backup = backups.demandOne();
      List<Call> pending = history.pendingIn(backup.books());
      if (pending.isEmpty()) {
        calls.world.count(hasBacklog ? DRAINED : "calls: none pending");
        return backup;
      } else if (calls.world.now() > end) {
        fail(pending + " keep their rows, although everything has healed");
      }
      calls.world.runFor(Duration.ofSeconds(8));
    }
  }

  private Duration patience() {
    Duration perCall = PER_CALL.plus(provider.spacing(site.machines().size()));
    return PATIENCE.plus(perCall.multipliedBy(history.owed().size()));
  }

  /** The result is empty if the call has failed, and never comes if the process ends first. */
  private <T> CompletableFuture<Optional<T>> ask(Function<RaftCluster, CompletionStage<T>> call) {
    NodeProcess at = calls.anyNode();
    return at == null
        ? CompletableFuture.completedFuture(Optional.empty())
        : CompletableFuture.supplyAsync(() -> call.apply(at.node().cluster()), at.process())
            .thenCompose(stage -> stage)
            .handle((answer, failure) -> Optional.ofNullable(answer));
  }

  private void fail(String problem) {
    calls.world.fail(CallHistory.JUDGE, problem);
    calls.world.runFor(Duration.ZERO);
  }
}

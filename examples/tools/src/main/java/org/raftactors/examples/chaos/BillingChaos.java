package org.raftactors.examples.chaos;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.raftactors.examples.billing.Protocol.Invoice;
import org.raftactors.examples.billing.Protocol.Status;
import org.raftactors.examples.billing.provider.Records;
import org.raftactors.examples.billing.provider.Records.Entry;
import org.raftactors.examples.process.NodeClient;
import org.raftactors.examples.process.NodeProcess;

/**
 * One run of the billing example on three nodes, beside a payment provider in the runner.
 *
 * <p>Customers come, renew and go. Meanwhile there are cuts, kills, an outage of the provider that
 * outlasts the deadline of a charge, a split, and the deployment of another price. The cluster is
 * then restored to an earlier point, which undoes subscriptions and renewals that were charged. It
 * starts when the provider has forgotten their idempotency keys. The callers repeat their undone
 * requests, and the operator runs {@code resume}.
 *
 * <p>The run checks these promises:
 *
 * <ul>
 *   <li><b>Each invoice is charged once.</b> In the provider's records, a paid invoice has one
 *       charge of its amount, and an invoice that was given up has none. No invoice stays open.
 *   <li><b>A restored cluster calls nobody</b> until its calls are resumed, and {@code explain}
 *       names that step.
 *   <li><b>Addresses are unique</b>, and a deletion frees them.
 *   <li><b>The numbers of the invoices have no gaps.</b>
 *   <li><b>Resources level off</b> in a long run, as {@link Levels} describes.
 * </ul>
 */
final class BillingChaos {

  private static final int DEADLINE_SECONDS = 8;
  private static final long RENEWAL_MILLIS = 60_000;

  /** The restore undoes at least this many first charges, and as many renewals. */
  private static final int UNDONE = 10;

  private final ChaosOptions options;
  private final ChaosCluster cluster;
  private final Path root;
  private final Waiting waiting;
  private final Findings findings = new Findings();
  private final NodeClient client = new NodeClient();
  private final Clock clock = new Clock(0);
  private Map<String, Invoice> invoices = Map.of();
  private long callsWhileHeld;

  BillingChaos(ChaosOptions options, ChaosCluster cluster, Path root) {
    this.options = options;
    this.cluster = cluster;
    this.root = root;
    this.waiting = new Waiting(options.patienceSeconds());
  }

  /**
   * An overdue invoice needs one call to the provider for each {@code retry-after} that it is late.
   * With some thousand open invoices, one call for each of them takes longer than these 10 s, so
   * that they do not catch up. A run must therefore keep its rate and its entities small.
   */
  static List<String> settings(Path root, int providerPort) throws IOException {
    return List.of(
        "billing.provider=http://127.0.0.1:" + providerPort,
        "billing.deadline=" + DEADLINE_SECONDS + "s",
        "billing.retry-after=10s",
        "raft-actors.log-archive.directory=" + Files.createDirectories(root.resolve("archive")));
  }

  Chaos.Result run() throws IOException, InterruptedException, Chaos.NotStarted {
    var nodes = new AgingNodes(cluster, waiting, findings);
    try (var provider = new FaultyProvider(cluster.providerPort(), options.seed())) {
      nodes.start();
      try (var strikes = new Strikes(cluster, options.seed(), clock)) {
        var faults =
            new SerialFaults(options, cluster, strikes, cluster::allReady, clock, findings);
        try (var load = new BillingLoad(options, cluster.places(), faults::serves, findings);
            var levels = new Levels(options, cluster, root)) {
          try {
            load.start();
            levels.start();
            strikeAll(faults, provider);
            levels.judge(findings);
            restore(load, provider);
            awaitUndoneRenewals(load, provider.records().paid());
            load.deleteAll();
            compare(load, provider.records());
            findings.violations("a deleted customer keeps its address", load.keptAddresses());
            doubtAnIdleRun(faults.done(), provider);
          } catch (ExecutionException | IllegalStateException e) {
            findings.violation("the run ended early: " + e.getMessage());
          }
          findings.violations(
              "a period was charged twice", BillingJudge.doubled(provider.records().paid()));
          findings.violations("a node has ended by itself", strikes.endedUnexpectedly());
          findings.doubts(strikes.problems());
          ObjectNode line = nodes.verdict(options).put("faults", faults.done().size());
          levels.report(line);
          return Chaos.Result.of(
              findings, report(line, provider).put("slowestMs", load.slowestMillis()));
        }
      }
    }
  }

  private void strikeAll(SerialFaults faults, FaultyProvider provider)
      throws IOException, InterruptedException {
    waiting.require("the first charge", () -> !provider.records().paid().isEmpty());
    strike(faults, provider, Fault.Kind.CUT);
    strike(faults, provider, Fault.Kind.KILL);

    say("the provider has an outage");
    provider.setOutage(true);
    long end = clock.nowMillis() + 2_000L * DEADLINE_SECONDS;
    strike(faults, provider, Fault.Kind.RESHAPE);
    strike(faults, provider, Fault.Kind.KILL);
    waiting.pass(end - clock.nowMillis());
    provider.setOutage(false);

    say("the provider is back, and another build is deployed");
    for (Place place : cluster.places()) {
      Files.writeString(place.buildFile(), "1");
    }
    faults.restartAll();
    strike(faults, provider, Fault.Kind.CUT);
    for (int turn = 0; clock.nowMillis() < options.seconds() * 1_000L; turn++) {
      waiting.pass(Math.min(options.seconds() * 1_000L / 120, 30_000));
      strike(faults, provider, turn % 2 == 0 ? Fault.Kind.KILL : Fault.Kind.CUT);
    }
  }

  /** Ends the run as soon as its verdict is certain. */
  private void strike(SerialFaults faults, FaultyProvider provider, Fault.Kind kind)
      throws IOException, InterruptedException {
    faults.strike(kind);
    if (!findings.violations().isEmpty()
        || !BillingJudge.doubled(provider.records().paid()).isEmpty()) {
      throw new IllegalStateException("a promise was broken before the restore");
    }
  }

  private void restore(BillingLoad load, FaultyProvider provider)
      throws IOException, InterruptedException, ExecutionException {
    NodeProcess asked = cluster.nodes().get(0).process();
    load.mark();
    waiting.require(
        "a restore point",
        () -> client.post(asked, "/raft/restore-point").body().contains("\"point\":"));
    Instant point = Instant.now();
    awaitChargesToUndo(provider.records());
    load.stop();

    say("all nodes are killed, and a new cluster starts from the point before " + point);
    var restore = new Restore(options, cluster, root, findings);
    restore.replaceData(root.resolve("archive").toString(), point.toString());
    provider.noteRestore();
    waiting.pass(FaultyProvider.MEMORY.toMillis());
    long before = provider.requests();
    restore.start();
    load.repeatSinceMark();
    waiting.require(
        "explain to name resume",
        () -> client.get(asked, "/cluster/explain").body().contains("cluster-held"));
    waiting.pass(5_000); // A new leader would have waited four seconds before its first attempts.
    callsWhileHeld = provider.requests() - before;
    if (callsWhileHeld > 0) {
      findings.violation("the provider got " + callsWhileHeld + " requests before resume");
    }

    say("the calls are resumed");
    restore.resume(asked);
  }

  /** Waits for renewals only while there can be some, since customers may leave within a minute. */
  private void awaitChargesToUndo(Records records) throws InterruptedException {
    int known = records.paid().size();
    boolean renews = options.size().entities() * 1_000L > RENEWAL_MILLIS * options.size().rate();
    waiting.require(
        "charges after the restore point",
        () -> {
          List<Entry> later = records.paid().stream().skip(known).toList();
          long first = later.stream().filter(entry -> entry.purpose().endsWith("/0")).count();
          return first >= UNDONE && (!renews || later.size() - first >= UNDONE);
        });
  }

  /**
   * A subscription that the callers have repeated renews only after a minute. If its renewal was
   * charged before the restore, an earlier deletion would leave that charge without an invoice.
   */
  private void awaitUndoneRenewals(BillingLoad load, List<Entry> paid)
      throws InterruptedException, ExecutionException {
    long end = clock.nowMillis() + RENEWAL_MILLIS + options.patienceSeconds() * 1_000L;
    while (clock.nowMillis() < end
        && !BillingJudge.withoutInvoice(load.readInvoices(), paid, load.deletedSinceMark())
            .isEmpty()) {
      waiting.pass(5_000);
    }
  }

  /**
   * Invoices and charges may still be under way, so only a difference that lasts is a violation.
   */
  private void compare(BillingLoad load, Records records)
      throws InterruptedException, ExecutionException {
    long end = clock.nowMillis() + options.patienceSeconds() * 1_000L;
    List<String> differences;
    do {
      waiting.pass(5_000);
      invoices = load.readInvoices();
      differences =
          BillingJudge.differences(
              invoices, records.paid(), load.firstInvoices(), load.deletedSinceMark());
      String example = differences.isEmpty() ? "" : ", such as: " + differences.getFirst();
      say(differences.size() + " of " + invoices.size() + " invoices are open or differ" + example);
    } while (!differences.isEmpty()
        && clock.nowMillis() < end
        && BillingJudge.doubled(records.paid()).isEmpty());
    findings.violations("the invoices differ from the provider's records", differences);
  }

  private void doubtAnIdleRun(List<Strike> struck, FaultyProvider provider) {
    for (var kind :
        List.of(Fault.Kind.KILL, Fault.Kind.CUT, Fault.Kind.RESHAPE, Fault.Kind.TERMINATE)) {
      if (struck.stream().noneMatch(each -> each.fault().kind() == kind && each.effect().took())) {
        findings.doubt("no fault " + kind + " took effect");
      }
    }
    if (provider.repeatedAfterRestore() == 0) {
      findings.doubt("the restored cluster repeated no paid reference that was forgotten");
    }
    if (closed(provider.records()) == 0) {
      findings.doubt("no invoice in doubt was settled as not paid");
    }
    if (invoices.values().stream().allMatch(invoice -> invoice.cents() % 900 == 0)) {
      findings.doubt("no invoice has the price of the second build");
    }
    if (paid() < invoices.size() * 9L / 10) {
      findings.doubt("only " + paid() + " of " + invoices.size() + " invoices were paid");
    }
  }

  private ObjectNode report(ObjectNode line, FaultyProvider provider) {
    return line.put("invoices", invoices.size())
        .put("renewals", invoices.keySet().stream().filter(name -> !name.endsWith("/0")).count())
        .put("paid", paid())
        .put("charges", provider.records().paid().size())
        .put("providerRequests", provider.requests())
        .put("settledAsNotPaid", closed(provider.records()))
        .put("repeatedAfterRestore", provider.repeatedAfterRestore())
        .put("callsBeforeResumption", callsWhileHeld);
  }

  private long paid() {
    return invoices.values().stream().filter(invoice -> invoice.status() == Status.PAID).count();
  }

  private static long closed(Records records) {
    return records.all().stream().filter(entry -> entry.purpose().equals(Records.CLOSED)).count();
  }

  private void say(String text) {
    System.err.println("chaos: at " + clock.nowMillis() / 1_000 + " s, " + text);
  }
}

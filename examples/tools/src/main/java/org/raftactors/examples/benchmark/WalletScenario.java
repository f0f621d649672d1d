package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.raftactors.examples.benchmark.WalletOptions.Case;

/**
 * The first service beside PostgreSQL. The systems stay up, and take turns in each cell, because a
 * machine's speed drifts. Every second round has the reverse order.
 */
final class WalletScenario {

  private static final Set<Case> LARGE = Set.of(Case.STEADY, Case.MANY, Case.LATE);
  private static final Set<String> VARIANTS =
      Set.of(WalletCluster.ROCKSDB_LOG, WalletCluster.FORGETTING);

  private final Options options;
  private final WalletOptions sizes;
  private final Results results;
  private final List<Bank> banks;

  WalletScenario(Options options, Results results, List<Bank> banks) {
    this.options = options;
    this.sizes = options.wallet();
    this.results = results;
    this.banks = banks;
  }

  static Benchmark.Run prepare(Options options, Path root, Results results) {
    List<WalletCluster> clusters = new ArrayList<>();
    clusters.add(new WalletCluster(options, new StateNodes(options, root), Results.OURS));
    if (options.wallet().besideRocksDbLog()) {
      clusters.add(WalletCluster.withRocksDbLog(options, new StateNodes(options, root)));
    }

    if (options.wallet().besideForgetting()) {
      clusters.add(WalletCluster.withForgetting(options, new StateNodes(options, root)));
    }
    Optional<PostgresServers> postgres =
        PostgresServers.find(options.wallet().postgres())
            .map(found -> new PostgresServers(found, root));
    if (postgres.isEmpty()) {
      System.err.println(
          "benchmark: measuring only the wallet, because PostgreSQL and pgbench were not found."
              + " Install them, or name their directory with --postgres.");
    }
    return new Benchmark.Run(
        () -> {
          List<Bank> banks = new ArrayList<>(clusters);
          if (postgres.isPresent()) {
            postgres.get().start();
            banks.add(0, new PostgresWallet(options, postgres.get()));
          }
          for (WalletCluster cluster : clusters) {
            cluster.start();
          }
          return new WalletScenario(options, results, banks).run();
        },
        () -> {
          postgres.ifPresent(PostgresServers::stop);
          clusters.forEach(WalletCluster::stop);
        });
  }

  /** Returns false if the money of a system does not add up. */
  boolean run() throws Exception {
    for (Bank bank : banks) {
      System.err.println("benchmark: opening the accounts of " + bank.name() + ", and warming up");
      bank.openUpTo(sizes.accounts());
      bank.prewarm(sizes.accounts(), options.prewarmSeconds());
    }
    rounds(sizes.cases().stream().filter(each -> !LARGE.contains(each)).toList());
    if (sizes.cases().contains(Case.STEADY)) {
      rounds(List.of(Case.STEADY), sizes.steadyRounds(), sizes.steadySeconds());
    }
    if (sizes.cases().contains(Case.MANY)) {
      for (Bank bank : banksOf(Case.MANY)) {
        System.err.println("benchmark: opening many accounts of " + bank.name());
        bank.openUpTo(sizes.manyAccounts());
      }
      rounds(List.of(Case.MANY));
    }
    if (sizes.cases().contains(Case.LATE)) {
      for (Bank bank : banksOf(Case.LATE)) {
        bank.fillUpTo(sizes.ids(), sizes.accounts());
      }
      rounds(List.of(Case.LATE));
    }
    boolean good = true;
    for (Bank bank : banks) {
      good &= results.addMoney(bank.name(), bank.missingCents());
    }
    return good;
  }

  private List<Bank> banksOf(Case chosen) {
    return banks.stream()
        .filter(bank -> chosen.hasVariants() || !VARIANTS.contains(bank.name()))
        .toList();
  }

  private void rounds(List<Case> cases) throws Exception {
    rounds(cases, options.rounds(), options.measureSeconds());
  }

  private void rounds(List<Case> cases, int rounds, int seconds) throws Exception {
    for (int round = 1; round <= rounds; round++) {
      results.beginRound(round);
      for (Case each : cases) {
        List<Bank> turns = new ArrayList<>(banksOf(each));
        if (round % 2 == 0) {
          Collections.reverse(turns);
        }
        measure(each, turns, seconds);
      }
    }
    results.beginRound(0);
    cases.forEach(each -> compare(each, rounds));
  }

  private void measure(Case chosen, List<Bank> turns, int seconds) throws Exception {
    for (int window : chosen.windows()) {
      for (Bank bank : turns) {
        ObjectNode figures =
            bank.measure(chosen.operation(), sizes.accountsOf(chosen), window, seconds);
        results.add(Results.line(chosen.word(), bank.name()).put("window", window).setAll(figures));
      }
    }
  }

  private void compare(Case chosen, int rounds) {
    TableRatios ratios = new TableRatios(results.lines(), rounds);
    for (Bank bank : banksOf(chosen)) {
      if (!bank.name().equals(Results.OURS)) {
        for (int window : chosen.windows()) {
          ObjectNode row = ratios.ofWallet(chosen.word(), window, bank.name());
          results.add(row);
          System.err.println(TableRatios.text(row, rounds));
        }
      }
    }
  }
}

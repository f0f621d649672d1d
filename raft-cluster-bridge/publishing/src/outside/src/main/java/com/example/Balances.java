package com.example;

import static com.example.Main.expect;

import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.PlainCodecs;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/** A state machine on three nodes, which a client without a replica calls across a restart. */
final class Balances implements DiskMachine<Balances.Deposit, String, Long> {

  record Deposit(String account, long cents) {}

  private static final Codec<Long> CENTS = CborCodec.of(Long.class);
  private static final Codecs<Deposit, String, Long> CODECS =
      new Codecs<>(CborCodec.evolving(Deposit.class), PlainCodecs.TEXT, CENTS)
          .withKeys(Deposit::account, account -> account);

  @Override
  public Long apply(ApplyContext context, Deposit deposit, DiskState state) {
    Rows rows = state.of(deposit.account());
    long balance = rows.get("balance", CENTS).orElse(0L) + deposit.cents();
    rows.put("balance", CENTS, balance);
    return balance;
  }

  @Override
  public Long query(String account, DiskState state) {
    return state.of(account).get("balance", CENTS).orElse(0L);
  }

  static void run() throws Exception {
    var builder =
        TestCluster.builderPerSystem(
            system -> RaftApplication.of(CODECS, StateStore.get(system).recording(new Balances())));
    try (TestCluster cluster = builder.start()) {
      var client = cluster.remote().client(CODECS);
      deposit(client, "first", 100);
      cluster.restart(cluster.leaderOf("alice"));
      deposit(client, "second", 200);
    }
  }

  private static void deposit(RaftClient<Deposit, String, Long> client, String id, long balance)
      throws Exception {
    Main.until(
        () -> {
          var outcome =
              Main.await(client.proposeOnce(new Deposit("alice", 100), RequestId.of(id, "100")));
          if (outcome instanceof ProposalResult.Committed<Long> committed) {
            expect("the balance after the " + id + " deposit", balance, committed.result());
            return true;
          }
          return false;
        });
  }
}

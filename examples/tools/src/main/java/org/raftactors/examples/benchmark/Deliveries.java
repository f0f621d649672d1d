package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.ApplyContext;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.examples.ProgramOptions;
import org.raftactors.examples.wallet.Wallet;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;

/**
 * Counts the credits, outcomes and due commands that the leaders of this process have applied. The
 * followers of a recording state machine do not run it, so a cluster counts each of them once,
 * unless its leader changes.
 */
final class Deliveries {

  enum Kind {
    CREDIT,
    OUTCOME,
    DUE
  }

  private static final LongAdder COUNT = new LongAdder();
  private static final AtomicLong LAST_MILLIS = new AtomicLong();
  private static final Map<Kind, AtomicLong> LONGEST_DELAYS = new ConcurrentHashMap<>();

  private Deliveries() {}

  /** Returns the unchanged wallet, whose credits are counted. */
  static RaftApplication<Wallet.Command, String, Wallet.Result> wallet(ActorSystem<?> system) {
    return RaftApplication.of(
        Wallet.CODECS, StateStore.get(system).recording(new CountingWallet()));
  }

  private static final class CountingWallet
      implements DiskMachine<Wallet.Command, String, Wallet.Result> {
    private static final Wallet WALLET = new Wallet();

    @Override
    public Wallet.Result apply(ApplyContext context, Wallet.Command command, DiskState state) {
      if (context.sender().isPresent()) {
        note(Kind.CREDIT, context.timestamp().toEpochMilli());
      }
      return WALLET.apply(context, command, state);
    }

    @Override
    public Wallet.Result query(String account, DiskState state) {
      return WALLET.query(account, state);
    }
  }

  static void note(Kind kind, long dueMillis) {
    long now = System.currentTimeMillis();
    longestDelay(kind).accumulateAndGet(now - dueMillis, Math::max);
    LAST_MILLIS.accumulateAndGet(now, Math::max);
    COUNT.increment();
  }

  private static AtomicLong longestDelay(Kind kind) {
    return LONGEST_DELAYS.computeIfAbsent(kind, _ -> new AtomicLong());
  }

  static ObjectNode read() {
    ObjectNode figures = Results.figures().put("count", COUNT.sum());
    for (Kind kind : Kind.values()) {
      figures.put(delayOf(kind), longestDelay(kind).get());
    }
    return figures.put("last_ms", LAST_MILLIS.get());
  }

  /** Names the figure with the longest delay of a kind. */
  static String delayOf(Kind kind) {
    return ProgramOptions.wordOf(kind) + "_ms";
  }

  static ObjectNode reset() {
    COUNT.reset();
    LONGEST_DELAYS.clear();
    return read();
  }
}

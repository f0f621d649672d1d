package org.raftactors.cluster.nodesim.judges;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.testkit.linearizability.History;
import org.raftactors.testkit.linearizability.LinearizabilityChecker;
import org.raftactors.testkit.linearizability.Operation;
import org.raftactors.testkit.linearizability.SequentialModel;
import org.raftactors.testkit.linearizability.Verdict;

/** Judges that the writes and linearizable reads of each key have one order in real time. */
public final class Linearizability {

  /** A write of an entry, or a read if the entry is null. */
  public record Request(String key, @Nullable String entry) {}

  private static final SequentialModel<String, Request, String> LEDGER =
      new SequentialModel<>() {
        @Override
        public Object partition(Request request) {
          return request.key;
        }

        @Override
        public String initial() {
          return "";
        }

        @Override
        public @Nullable String step(String value, Request request, @Nullable String result) {
          String next = request.entry == null ? value : Ledger.append(value, request.entry);
          return result == null || result.equals(next) ? next : null;
        }

        @Override
        public boolean onlyObserves(Request request, @Nullable String result) {
          return request.entry == null;
        }
      };

  private final World world;
  private final Chronicle chronicle;
  private final History<Request, String> history = new History<>();
  private long calls;

  public Linearizability(World world, Chronicle chronicle) {
    this.world = world;
    this.chronicle = chronicle;
  }

  /** Records the beginning of a request. */
  public History.Call<Request, String> invoke(Request request) {
    return history.invoke(calls++, world.now(), request);
  }

  /**
   * Checks the history. The chronicle tells which writes with an unknown outcome were applied, and
   * with which result. That keeps the search short, and allows no further order.
   */
  public void check() {
    List<Operation<Request, String>> known = new ArrayList<>();
    for (Operation<Request, String> each : history.operations()) {
      String result = each.input().entry == null ? null : chronicle.resultOf(each.input().entry);
      if (!each.open()) {
        known.add(each);
      } else if (result != null) {
        known.add(
            new Operation<>(each.client(), each.invoked(), world.now(), each.input(), result));
      }
    }
    Verdict verdict = LinearizabilityChecker.check(LEDGER, known);
    if (!verdict.passed()) {
      world.fail("linearizability", verdict.toString());
    }
  }
}

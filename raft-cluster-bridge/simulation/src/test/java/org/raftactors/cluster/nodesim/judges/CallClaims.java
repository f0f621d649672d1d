package org.raftactors.cluster.nodesim.judges;

import java.util.List;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.nodesim.calls.Provider;
import org.raftactors.cluster.nodesim.calls.WithCalls;
import org.raftactors.cluster.nodesim.losses.Clusters;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.money.CallHistory;
import org.raftactors.cluster.nodesim.money.CallHistory.Call;
import org.raftactors.cluster.nodesim.money.Money;
import org.raftactors.cluster.nodesim.schedule.Site;

/** Tells when the finding {@code calls-waiting} cannot be true, as {@link Claims} does. */
record CallClaims(Site site, Machine asked) {

  /** The nodes read their clocks at different moments. */
  private static final long SAME_TIME_MILLIS = 1_000;

  boolean refutes(Finding finding) {
    Money money = site.part(Clusters.class).money();
    CallHistory history = money.calls();
    String text = finding.text();
    boolean asksForResumption = finding.remedy().contains("`resume`");
    if (!WithCalls.isIn(asked.settings())
        || hasAnImpossibleCause(text)
        || (asksForResumption && !history.isInherited())) {
      return true;
    } else if (!new Troubles(site).areAllWell()) {
      return false; // A node that is cut off or behind reports what it knows.
    } else if (asksForResumption && !history.mayBeHeld()) {
      return true;
    } else if (!finding.figures().containsKey("calls")) {
      return !asksForResumption;
    }
    List<Call> ofKind =
        history.perhapsPending().stream()
            .filter(call -> isAbout(call.order().other(), text))
            .toList();
    long oldest = ofKind.stream().mapToLong(Call::madeAtMillis).min().orElse(0);
    long mostMillis = asked.clock().millis() - oldest + SAME_TIME_MILLIS;
    return finding.figures().get("calls") > ofKind.size()
        || (finding.figures().get("oldestMillis") > mostMillis && !site.hasHadAClockJump())
        || ofKind.stream()
            .map(call -> call.order().account())
            .filter(text::contains)
            .noneMatch(key -> !text.contains("are stalled") || money.pair(key, key).mayStall());
  }

  private static boolean isAbout(String kind, String text) {
    return text.contains("of the kind '" + kind + "'");
  }

  private static boolean hasAnImpossibleCause(String text) {
    return text.contains("has no handler")
        || text.contains("switch its calls off")
        || (text.contains("fail with")
            && !text.endsWith(Provider.Unavailable.class.getName() + "."))
        || (text.contains("thread hangs") && !isAbout(Provider.MAIL, text));
  }
}

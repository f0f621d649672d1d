package org.raftactors.cluster.nodesim.calls;

import java.util.List;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;

/** The faults of the {@link Provider} that strike all attempts of one key, or of one node. */
public enum NarrowFault implements Action {
  /** One customer's endpoint fails or hangs. */
  PROVIDER_REFUSES_A_KEY,
  /** A firewall rejects or drops the requests of one machine. */
  PROVIDER_REFUSES_A_NODE;

  /** Counts the attempts that have met a fault of their key. */
  public static final String OF_A_KEY = "calls: attempt of a bad key";

  /** Counts the attempts that have met a fault of their node. */
  public static final String OF_A_NODE = "calls: attempt of a refused node";

  @Override
  public boolean perform(Occasion on) {
    Provider provider = on.site().part(Provider.class);
    ProviderFault fault =
        on.oneOf(List.of(ProviderFault.PROVIDER_FAILS, ProviderFault.PROVIDER_HANGS));
    if (this == PROVIDER_REFUSES_A_KEY) {
      String key = on.oneOf(Bank.ACCOUNTS.subList(1, Bank.ACCOUNTS.size()));
      on.say(fault + " for " + key);
      on.endsWith(fault + " ends for " + key, provider.sufferFor(List.of(key), fault));
    } else {
      on.say(fault + " for " + on.target());
      on.endsWith(fault + " ends for " + on.target(), provider.sufferAt(on.target(), fault));
    }
    return true;
  }
}

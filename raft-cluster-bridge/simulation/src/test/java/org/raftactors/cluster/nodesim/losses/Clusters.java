package org.raftactors.cluster.nodesim.losses;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.PartitionId;
import org.raftactors.cluster.nodesim.calls.Provider;
import org.raftactors.cluster.nodesim.calls.WithCalls;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.judges.Chronicle;
import org.raftactors.cluster.nodesim.judges.ClusterHistory;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.money.Booking;
import org.raftactors.cluster.nodesim.money.Flaws;
import org.raftactors.cluster.nodesim.money.Money;
import org.raftactors.cluster.nodesim.money.Order;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.state.Calls;

/**
 * All clusters of a run, each with its history and its clients. The machines that the site lists
 * belong to the current cluster. All other machines are outsiders: they belong to a second cluster,
 * or to a cluster that a recovery or a restore has replaced.
 */
public final class Clusters {

  /** Sees the value of a key or the booking of an account that a command has made. */
  public interface Witness {
    void applied(ClusterHistory cluster, ApplyContext context, String key, String value);
  }

  private record Outsider(Machine machine, ClusterHistory cluster) {}

  private record Cluster(ClusterHistory history, Clients clients) {}

  private final List<Cluster> all = new ArrayList<>();
  private final Map<String, Outsider> outsiders = new TreeMap<>();
  private Site site;
  private Cluster current;
  private boolean loading;
  private Witness witness = (cluster, context, key, value) -> {};

  /** Begins the first cluster of a site whose state machines report to {@link #observer}. */
  public void begin(Site site) {
    this.site = site;
    site.addPart(Clusters.class, this);
    if (WithCalls.isIn(site.shape().settings())) {
      site.addPart(Provider.class, new Provider(site.world(), site.shape().settings()));
    }
    goOnWith(add(null));
  }

  /** Returns the observer for the state machines of a machine, whichever cluster it belongs to. */
  public Ledger.Observer observer(String machine) {
    return new Ledger.Observer() {
      @Override
      public void applied(PartitionId partition, ApplyContext context, String key, String value) {
        Chronicle chronicle = of(machine).chronicle();
        int known = chronicle.value(key).length();
        of(machine).applied(machine, partition, context, key, value);
        if (chronicle.value(key).length() > known) {
          witness.applied(of(machine), context, key, value);
        }
      }

      @Override
      public void restored(PartitionId partition, String key, String value) {
        of(machine).restored(machine, partition, key, value);
      }

      @Override
      public void booked(PartitionId partition, ApplyContext context, Booking booking) {
        Money money = of(machine).chronicle().money();
        int known = money.booked();
        money.booked(machine, context, booking);
        if (money.booked() > known) {
          witness.applied(of(machine), context, booking.account(), booking.toString());
        }
      }

      @Override
      public void mailed(String mailbox, List<String> journal) {
        of(machine).chronicle().mail().noted(machine, mailbox, journal);
      }

      @Override
      public Flaws flaws() {
        return of(machine).chronicle().money().flaws();
      }

      @Override
      public Optional<Calls<String>> handlersOf(Machine running) {
        return Optional.ofNullable(site.part(Provider.class))
            .map(provider -> provider.handlersOf(running, of(machine).chronicle().money().calls()));
      }

      @Override
      public void storedOutcome(Machine running, String id) {
        of(machine).chronicle().money().calls().storedOutcome(running.process().process(), id);
      }

      /** A timer would be retried only after a minute, for which no calm waits. */
      @Override
      public boolean letsFail(ApplyContext context, String command) {
        if (!loading || command.endsWith(ClusterHistory.TIMER)) {
          return false;
        }
        Money money = of(machine).chronicle().money();
        context.sender().ifPresent(from -> money.pair(from, Order.parse(command).account()).held());
        return true;
      }
    };
  }

  /** Shows each command to a witness, when the first replica applies it. */
  public void onFirstApplication(Witness only) {
    witness = only;
  }

  /** Returns the clients of the current cluster. */
  public Clients clients() {
    return current.clients;
  }

  /** Starts or stops the random requests in all clusters. */
  public void load(boolean on) {
    loading = on;
    all.forEach(each -> each.clients.load(on));
  }

  /** Returns the number of clusters that the run has had so far. */
  public int count() {
    return all.size();
  }

  /** Returns the history of the current cluster's accounts. */
  public Money money() {
    return current.history.chronicle().money();
  }

  public void checkLinearizability() {
    all.forEach(each -> each.history.linearizability().check());
  }

  public ClusterHistory current() {
    return current.history;
  }

  public ClusterHistory of(String machine) {
    Outsider outsider = outsiders.get(machine);
    return outsider == null ? current.history : outsider.cluster;
  }

  /** Adds a cluster that has no machines yet. */
  ClusterHistory add(@Nullable ClusterHistory parent) {
    String name = String.valueOf((char) ('a' + all.size()));
    ClusterHistory history = new ClusterHistory(site.world(), name, parent);
    Clients clients =
        new Clients(site, history.chronicle(), history.linearizability(), () -> serving(history));
    clients.load(loading);
    all.add(new Cluster(history, clients));
    return history;
  }

  /** Gives the machines that the site lists to another cluster. */
  void goOnWith(ClusterHistory history) {
    current = all.stream().filter(each -> each.history == history).findAny().orElseThrow();
    site.addPart(Clients.class, current.clients);
  }

  /** Makes a machine an outsider. */
  void exclude(Machine machine, ClusterHistory cluster) {
    site.machines().remove(machine);
    outsiders.put(machine.name(), new Outsider(machine, cluster));
  }

  private List<Machine> serving(ClusterHistory cluster) {
    return cluster == current.history
        ? site.serving()
        : outsiders.values().stream()
            .filter(each -> each.cluster == cluster)
            .map(Outsider::machine)
            .filter(each -> each.isUp() && each.process().isStarted())
            .toList();
  }
}

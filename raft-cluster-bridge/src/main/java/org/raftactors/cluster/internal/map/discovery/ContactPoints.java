package org.raftactors.cluster.internal.map.discovery;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.support.settings.DiscoverySettings;
import org.raftactors.cluster.internal.support.settings.HostRule;
import org.raftactors.internal.support.pekko.OwnActors;

/** The addresses that Pekko Discovery has named last. They prove nothing about who is there. */
public final class ContactPoints {

  static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** Remoting keeps queues for each address, so a longer answer always yields the same few. */
  static final int MOST = 64;

  /** An address as remoting spells it. */
  public record Point(String host, int port) {
    public Point {
      host = host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
    }

    private Stream<Point> spellings() {
      return HostRule.spellings(host).stream().map(each -> new Point(each, port));
    }

    @Override
    public String toString() {
      return host + ":" + port;
    }
  }

  private final ActorSystem<?> system;
  private final String service;
  private final LongSupplier nanos;
  private CompletableFuture<CompletionStage<List<Point>>> call = new CompletableFuture<>();
  private @Nullable CompletableFuture<?> lookup;
  private long begunAt;
  private volatile List<Point> points = List.of();
  private volatile String outcome = "has not answered yet";

  /** Makes the contact points of one actor. Without a service name, there are never any. */
  public ContactPoints(ActorSystem<?> system, LongSupplier nanos) {
    this.system = system;
    this.service = DiscoverySettings.serviceName(system.settings().config());
    this.nanos = nanos;
  }

  public boolean isOn() {
    return !service.isEmpty();
  }

  /** Returns the usable addresses of the last answer. A failed lookup does not change them. */
  public List<Point> latest() {
    return points;
  }

  /**
   * Begins a lookup, unless one is under way. A lookup is given up after its timeout, but not while
   * the provider blocks its caller, so that it cannot take more than one thread.
   *
   * @param ended runs on any thread when this lookup has ended
   */
  public void refresh(Runnable ended) {
    boolean isOpen = lookup != null && !lookup.isDone();
    boolean isOverdue = isOpen && nanos.getAsLong() - begunAt > TIMEOUT.toNanos();
    if (isOverdue) {
      outcome = "has not answered within " + TIMEOUT.toSeconds() + " s";
    }
    if (isOn() && (!isOpen || (isOverdue && call.isDone()))) {
      begunAt = nanos.getAsLong();
      var blocking = OwnActors.blocking(system);
      call = CompletableFuture.supplyAsync(() -> PekkoLookup.lookUp(system, service), blocking);
      lookup =
          call.thenCompose(answer -> answer).thenAccept(this::accept).exceptionally(this::fail);
      var unused = lookup.thenRun(ended);
    }
  }

  private void accept(List<Point> answer) {
    var own =
        new Point(system.address().getHost().orElse(""), system.address().getPort().orElse(0));
    List<Point> others =
        answer.stream()
            .flatMap(Point::spellings)
            .distinct()
            .filter(it -> it.port() != own.port() || !HostRule.isSame(it.host(), own.host()))
            .toList();
    points =
        others.stream()
            .sorted(
                Comparator.comparing((Point it) -> HostRule.usual(it.host()))
                    .thenComparing(Point::port)
                    .thenComparing(Point::host))
            .filter(it -> it.port() > 0 && it.port() <= 65_535 && HostRule.isAddressable(it.host()))
            .limit(MOST)
            .toList();
    int omitted = others.size() - points.size();
    String rule = ", and %d more that lack a valid host or port, or exceed the limit of %d";
    outcome = "names " + points + (omitted == 0 ? "" : rule.formatted(omitted, MOST));
  }

  private @Nullable Void fail(Throwable wrapped) {
    outcome = "has failed with " + wrapped.getCause();
    return null;
  }

  /** Returns a clause about the last lookup that can end a message, or an empty text. */
  public String remark() {
    return isOn()
        ? "; the lookup of %s = %s %s".formatted(DiscoverySettings.KEY, service, outcome)
        : "";
  }
}

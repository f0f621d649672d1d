package org.raftactors.cluster.nodesim.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.Address;
import org.raftactors.cluster.nodesim.network.Endpoint;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.internal.support.codec.ClientFrame;
import org.raftactors.internal.support.codec.RaftSerializer;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;

/**
 * A proxy that holds back messages whose requests have ids, on remoting and on links. Each message
 * arrives once, after any time, at the process that then has the address. The clients send further
 * copies meanwhile, so only the log can keep a held copy from being applied again.
 */
public final class HeldCopies {

  /** Counts the messages that have arrived after the life of their ids. */
  public static final String OUTLIVED = "held copy outlived its id";

  private final Network network;
  private final World world;
  private final Duration lifeOfIds;
  private final RandomGenerator random;
  private final List<Runnable> held = new ArrayList<>();
  private BooleanSupplier holds = () -> false;
  private boolean isActive;
  private boolean releases;

  public HeldCopies(Site site, Duration lifeOfIds) {
    this.network = site.network();
    this.world = site.world();
    this.lifeOfIds = lifeOfIds;
    this.random = world.random("held copies");
    network.watch(
        (message, delivery) ->
            message instanceof ProposeExactlyOnce || message instanceof ClientFrame
                ? to -> pass(message, delivery, to)
                : delivery);
  }

  /** Holds a third of the messages, each for a random time. */
  public void holdSome() {
    holds = () -> random.nextInt(3) == 0;
    isActive = true;
    releases = true;
  }

  /** Holds the message after some others, until it is released. */
  public void holdOneAfter(int others) {
    int[] left = {others};
    holds = () -> left[0]-- == 0;
    isActive = true;
    releases = false;
  }

  public void holdNoMore() {
    isActive = false;
  }

  /** Lets the ids of all held messages expire, and then delivers these. Returns their number. */
  public int releaseLate() {
    int count = held.size();
    if (count > 0) {
      world.runFor(lifeOfIds.multipliedBy(2));
      List.copyOf(held).forEach(this::release);
      world.runFor(Duration.ofSeconds(3));
    }
    return count;
  }

  private void pass(Object message, Consumer<Endpoint> delivery, Endpoint to) {
    if (!isActive || !hasEnds(message, to) || !holds.getAsBoolean()) {
      delivery.accept(to);
      return;
    }
    Address address = to.address();
    long since = world.now();
    Runnable arrival =
        () -> {
          Endpoint now = network.at(address);
          if (now != null && now.isServed()) {
            world.count(world.now() - since > lifeOfIds.toNanos() ? OUTLIVED : "held copy arrived");
            now.process().execute(() -> delivery.accept(now));
          }
        };
    held.add(arrival);
    if (releases) {
      long longest = lifeOfIds.toNanos() * (random.nextBoolean() ? 1 : 10);
      world.after(random.nextLong(longest), () -> release(arrival));
    }
  }

  private void release(Runnable arrival) {
    if (held.remove(arrival)) {
      arrival.run();
    }
  }

  /** Returns the message in a frame of a link, and any other message itself. */
  public static Object unwrapped(Object message, Endpoint at) {
    return message instanceof ClientFrame frame
        ? new RaftSerializer(at.system()).fromBinary(frame.message(), frame.manifest())
        : message;
  }

  private static boolean hasEnds(Object message, Endpoint at) {
    return unwrapped(message, at) instanceof ProposeExactlyOnce batch
        && !batch.ends().isEmpty()
        && !batch.ends().contains(ProposeExactlyOnce.NO_END);
  }
}

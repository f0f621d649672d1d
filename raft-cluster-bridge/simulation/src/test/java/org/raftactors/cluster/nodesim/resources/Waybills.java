package org.raftactors.cluster.nodesim.resources;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.resources.Freight.Order;

/** Judges that overload changes no promise: done once, definitely not done, or unknown. */
final class Waybills {

  private final World world;
  private final Map<Order, Long> counts = new HashMap<>();
  private final Map<String, Order> places = new HashMap<>();
  private final Set<Order> rejected = new HashSet<>();
  private final long[] acknowledged = new long[Freight.KEYS];

  Waybills(World world) {
    this.world = world;
  }

  /** A replica has applied a command, perhaps again after a restart. */
  void applied(Order order, long count) {
    long before = counts.computeIfAbsent(order, any -> count);
    Order first = places.computeIfAbsent(order.key() + " " + count, any -> order);
    if (before != count) {
      world.fail("exactly once", order + " was applied as number " + before + " and " + count);
    } else if (!first.equals(order)) {
      world.fail("durability", order + " has taken the number " + count + " of " + first);
    } else if (rejected.contains(order)) {
      world.fail("answers", order + " was applied after its rejection");
    }
  }

  void rejected(Order order, Object rejection) {
    rejected.add(order);
    if (counts.containsKey(order)) {
      world.fail("answers", order + " was applied, and then answered with " + rejection);
    }
  }

  void committed(Order order, byte[] result) {
    long count = counts.getOrDefault(order, -1L);
    if (!Arrays.equals(result, Freight.resultOf(order, count))) {
      world.fail("answers", order + " has got another result than that of number " + count);
    }
    acknowledged[order.keyNumber()] = Math.max(acknowledged[order.keyNumber()], count);
  }

  /** Returns the count that a linearizable read which begins now must at least see. */
  long acknowledged(Order read) {
    return acknowledged[read.keyNumber()];
  }

  void answered(Order read, byte[] result, long least) {
    long count = Freight.countIn(result);
    if (count < least) {
      world.fail("linearizability", read + " has seen " + count + " of " + least + " commands");
    } else if (!Arrays.equals(result, Freight.resultOf(read, count))) {
      world.fail("answers", read + " has got a result that is not its own");
    }
  }
}

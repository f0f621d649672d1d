package org.raftactors.cluster.nodesim.resources;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Counts the bytes of the objects that some roots reach, as a garbage collector would. It asks the
 * product nothing. It cannot see what only the local variables of a running task refer to.
 */
final class Census {

  private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>(1 << 14));
  private final Queue<Object> open = new ArrayDeque<>();
  private final List<Object> holders = new ArrayList<>();

  /** The part of the last walk that is in arrays of bytes. */
  private long encodedBytes;

  /** Returns the bytes of each pool. For {@link Pool#REPLICA} it is those of the largest holder. */
  Map<Pool, Long> count(Collection<?> roots) {
    seen.clear();
    holders.clear();
    long rest = 0;
    for (Object root : roots) {
      rest += walk(root, null);
    }
    seen.clear();
    holders.sort(Comparator.comparing(holder -> Layout.of(holder).pool));
    Map<Pool, Long> pools = new EnumMap<>(Pool.class);
    for (Object holder : holders) {
      Pool pool = Layout.of(holder).pool;
      long bytes = walk(holder, pool);
      rest -= bytes;
      if (pool == Pool.KEPT_RESULTS) {
        // The budget of results is for their encoded bytes. Their records are rows of the tables.
        pools.merge(Pool.TABLES, bytes - encodedBytes, Long::sum);
        bytes = encodedBytes;
      }
      pools.merge(pool, bytes, pool == Pool.REPLICA ? Math::max : Long::sum);
    }
    pools.put(Pool.REST, rest);
    return pools;
  }

  /**
   * Counts the unseen objects within a pool. Without a pool, it counts all and finds the holders.
   */
  private long walk(Object root, @Nullable Pool within) {
    encodedBytes = 0;
    if (Layout.of(root).isOutside || !seen.add(root)) {
      return 0;
    }
    Consumer<Object> reach =
        object -> {
          if (object != null && belongs(Layout.of(object), within) && seen.add(object)) {
            open.add(object);
          }
        };
    long bytes = 0;
    for (Object object = root; object != null; object = open.poll()) {
      Layout layout = Layout.of(object);
      if (within == null && layout.pool != null) {
        holders.add(object);
      }
      bytes += layout.bytes(object);
      encodedBytes += object instanceof byte[] ? layout.bytes(object) : 0;
      layout.references(object, reach);
    }
    return bytes;
  }

  private static boolean belongs(Layout layout, @Nullable Pool within) {
    return !layout.isOutside && (within == null || (!layout.isBorder && layout.pool == null));
  }

  /** Names the chains of the product's classes through which the most bytes are reached. */
  static String largestOwners(Collection<?> roots) {
    IdentityHashMap<Object, List<String>> owners = new IdentityHashMap<>();
    Queue<Object> waiting = new ArrayDeque<>();
    Map<String, Long> sums = new TreeMap<>();
    roots.stream().filter(root -> owners.put(root, List.of()) == null).forEach(waiting::add);
    while (!waiting.isEmpty()) {
      Object object = waiting.remove();
      List<String> chain = longer(owners.get(object), object);
      Layout layout = Layout.of(object);
      sums.merge(String.join(" > ", chain), layout.bytes(object), Long::sum);
      layout.references(
          object,
          next -> {
            if (next != null
                && !Layout.of(next).isOutside
                && owners.putIfAbsent(next, chain) == null) {
              waiting.add(next);
            }
          });
    }
    return sums.entrySet().stream()
        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
        .limit(5)
        .map(each -> "%d KiB in %s".formatted(each.getValue() >> 10, each.getKey()))
        .collect(Collectors.joining("\n    ", "\n    ", ""));
  }

  private static List<String> longer(List<String> chain, Object object) {
    String name = object.getClass().getName();
    String simple = name.substring(name.lastIndexOf('.') + 1).replaceFirst("\\$\\$Lambda.*", "");
    boolean isTelling = name.startsWith("org.raftactors.") || Layout.of(object).pool != null;
    if (!isTelling || chain.contains(simple)) {
      return chain;
    }
    List<String> longer =
        new ArrayList<>(chain.subList(Math.max(0, chain.size() - 4), chain.size()));
    longer.add(simple);
    return longer;
  }
}

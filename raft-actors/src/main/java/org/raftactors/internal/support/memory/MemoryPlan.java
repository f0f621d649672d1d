package org.raftactors.internal.support.memory;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.monitoring.LastingProblems;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.settings.SettingsReader;
import org.slf4j.LoggerFactory;

/**
 * Divides {@code raft-actors.heap.memory} into one share for each {@link HeapUse}. A share whose
 * own setting names a size gets that size, and the other shares shrink by up to half to make room.
 * Thread-safe; nothing is durable.
 *
 * <p>Data in transit comes in bursts, and may be lost if it finds no room. So its shares together
 * may borrow three quarters of what the tables leave unused. The rest lets the tables grow until
 * the data has left.
 */
public final class MemoryPlan implements Extension {

  private static final int WEIGHTS =
      Arrays.stream(HeapUse.values()).mapToInt(use -> use.weight).sum();

  private static final String OVERDRAFT =
      "the sizes of raft-actors.tables.memory, tails.memory, kept-results.memory and"
          + " node.client.max-in-flight-bytes";

  private static final ExtensionId<MemoryPlan> ID =
      new ExtensionId<>() {
        @Override
        public MemoryPlan createExtension(ActorSystem<?> system) {
          long heap = ProcessEnvironment.of(system).maxHeapBytes();
          var plan = new MemoryPlan(system.settings().config(), heap);
          if (plan.mistake != null) {
            LoggerFactory.getLogger(MemoryPlan.class).error("{}", plan.mistake.getMessage());
          } else if (plan.planned() > Math.min(heap, plan.memory)) {
            LastingProblems.get(system)
                .doubtSetting(
                    LoggerFactory.getLogger(MemoryPlan.class),
                    "the library may fill %s MiB of a heap of %s MiB: check raft-actors.heap.memory and %s"
                        .formatted(plan.planned() >> 20, heap >> 20, OVERDRAFT));
          }
          return plan;
        }
      };

  private final Map<HeapUse, HeapShare> shares = new EnumMap<>(HeapUse.class);
  private long memory;
  private @Nullable ConfigException mistake;

  /**
   * Makes a plan of which nothing is used. A wrong setting leaves the defaults until {@link
   * #check}, because a node asks for shares before it can refuse its start.
   */
  public MemoryPlan(Config config, long heap) {
    memory = heap / 4 * 3;
    try {
      read(config);
    } catch (ConfigException e) {
      mistake = e;
      divide(Map.of());
    }
  }

  private void read(Config config) {
    SettingsReader in = SettingsReader.ofExtension(config, "raft-actors");
    memory = in.sizeOrAuto("heap.memory", 16 << 20, memory);

    Map<HeapUse, Long> given = new EnumMap<>(HeapUse.class);
    // The tables hold stored records, so no other share's setting may shrink them.
    given.put(
        HeapUse.TABLES,
        in.sizeOrAuto("tables.memory", 64 << 10, memory / WEIGHTS * HeapUse.TABLES.weight));
    given.put(HeapUse.TAILS, in.sizeOrAuto("tails.memory", 64 << 10, -1));
    given.put(HeapUse.KEPT_RESULTS, in.sizeOrAuto("kept-results.memory", 0, -1));
    if (config.hasPath(in.path("node.client.max-in-flight-bytes"))) {
      long bytes = in.sizeOrAuto("node.client.max-in-flight-bytes", 1, -1);
      given.put(HeapUse.CLIENT, (long) (1.25 * bytes)); // This includes the client's reserve.
    }
    given.values().removeIf(bytes -> bytes < 0);
    divide(given);
    boolean fits = planned() <= memory || in.is("heap.memory", "auto");
    in.check(
        fits, "heap.memory", "large enough for " + OVERDRAFT + ", and half of each other share");
  }

  private void divide(Map<HeapUse, Long> given) {
    int weightsLeft = WEIGHTS - given.keySet().stream().mapToInt(use -> use.weight).sum();
    double left = memory - given.values().stream().mapToDouble(Long::doubleValue).sum();
    long usual = memory / WEIGHTS;
    long unit = Math.max(usual / 2, Math.min(usual, (long) (left / weightsLeft)));
    for (HeapUse use : HeapUse.values()) {
      long size = given.getOrDefault(use, Math.min(use.mostBytes, unit * use.weight));
      long most = given.getOrDefault(use, Math.min(use.mostBytes, unit * use.weightWithLoan));
      shares.put(use, new HeapShare(size, most, this::lendable));
    }
  }

  public static MemoryPlan get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Returns this plan, or throws a {@link ConfigException} that names the wrong setting. */
  public MemoryPlan check() {
    if (mistake != null) {
      throw mistake;
    }
    return this;
  }

  public static HeapShare share(ActorSystem<?> system, HeapUse use) {
    return ID.apply(system).share(use);
  }

  public HeapShare share(HeapUse use) {
    return Objects.requireNonNull(shares.get(use));
  }

  private long planned() {
    return (long) shares.values().stream().mapToDouble(share -> (double) share.size()).sum();
  }

  private long lendable() {
    long bytes = (share(HeapUse.TABLES).size() - share(HeapUse.TABLES).used()) / 4 * 3;
    for (HeapShare each : shares.values()) {
      bytes -= each.excess();
    }
    return bytes;
  }
}

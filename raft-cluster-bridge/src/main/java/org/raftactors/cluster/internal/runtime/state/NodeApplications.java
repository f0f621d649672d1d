package org.raftactors.cluster.internal.runtime.state;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.StateMachineFactory;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.internal.map.system.ApplicationPart;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.internal.support.codec.bounded.KeyedCodec;
import org.raftactors.state.RaftView;

/** The applications that a node was started with. Immutable. */
public final class NodeApplications {

  /** Each hello of the node lists them all. */
  private static final int MOST_NAMED = 100;

  /** Each view takes two of the 64 places that a replica has for projections by default. */
  private static final int MOST_VIEWS = 20;

  private final RaftApplication<?, ?, ?> main;
  private final Supplier<RaftApplication<?, ?, ?>> table;
  private final boolean hasViews;
  private final Map<String, NamedApplication<?, ?, ?>> named = new TreeMap<>();

  /** Throws an {@link IllegalArgumentException} if a name is used twice, or there are too many. */
  public NodeApplications(
      RaftApplication<?, ?, ?> main,
      List<? extends NamedApplication<?, ?, ?>> others,
      List<? extends RaftView<?>> views,
      Supplier<RaftApplication<?, ?, ?>> table) {
    this.main = main;
    this.table = table;
    this.hasViews = !views.isEmpty();
    List<String> names = views.stream().map(RaftView::name).toList();
    if (names.size() > MOST_VIEWS || Set.copyOf(names).size() < names.size()) {
      throw new IllegalArgumentException(
          "the views are %s: a node runs at most %s, and each needs its own name"
              .formatted(names, MOST_VIEWS));
    }
    if (hasViews && !(main.factory() instanceof Recorder.Factory known && known.records())) {
      throw new IllegalArgumentException(
          "the views %s need a main application whose factory comes from StateStore.recording"
              .formatted(names));
    }
    if (others.size() > MOST_NAMED) {
      throw new IllegalArgumentException(
          "%d named applications are given: a node runs at most %d"
              .formatted(others.size(), MOST_NAMED));
    }
    for (NamedApplication<?, ?, ?> each : others) {
      if (named.put(each.name(), each) != null) {
        throw new IllegalArgumentException(
            "two applications have the name '%s': give each its own".formatted(each.name()));
      }
    }
  }

  RaftApplication<?, ?, ?> main() {
    return main;
  }

  /** Returns the name of an application that is known to be a named one, and not the main one. */
  Optional<String> nameOf(RaftApplication<?, ?, ?> application) {
    if (main.equals(application)) {
      return Optional.empty();
    }
    return named.values().stream()
        .filter(each -> each.application().equals(application))
        .map(NamedApplication::name)
        .findFirst()
        .or(() -> commandType(application.codecs()).map(type -> namedTypes().get(type.getName())));
  }

  /**
   * Returns the names of the named applications by the class names of their commands. It leaves out
   * every class that a client of the main application could use as well. Each name is also listed
   * under its {@link #formatOf}, by which a client without a replica recognizes any named
   * application.
   */
  public Map<String, String> namedTypes() {
    Map<String, String> names = new TreeMap<>();
    Class<?> ofMain = commandType(main.codecs()).orElse(Object.class);
    named.forEach(
        (name, each) ->
            commandType(each.application().codecs())
                .filter(type -> !ofMain.isAssignableFrom(type) && !type.isAssignableFrom(ofMain))
                .ifPresent(type -> names.putIfAbsent(type.getName(), name)));
    named.forEach((name, each) -> names.putIfAbsent(formatOf(each.application().codecs()), name));
    return names;
  }

  /** Returns a text that is equal for equal codecs in all processes, and is no name of a class. */
  public static String formatOf(Codecs<?, ?, ?> codecs) {
    Class<?> ofCodec = KeyedCodec.withoutKeys(codecs.command()).getClass();
    return "commands of " + codecs.commandType().orElse(ofCodec).getName();
  }

  /**
   * Returns the class of the commands, if the codec knows it. General classes, such as a map or a
   * JSON tree, can hold the commands of any application, and count as unknown.
   */
  public static Optional<Class<?>> commandType(Codecs<?, ?, ?> codecs) {
    return codecs
        .commandType()
        .filter(type -> !type.getName().startsWith("java."))
        .filter(type -> !type.getName().startsWith("com.fasterxml."));
  }

  /** Returns the number of partitions that each named application asks for. */
  public Map<String, Integer> counts() {
    Map<String, Integer> counts = new TreeMap<>();
    named.forEach((name, each) -> counts.put(name, each.partitions()));
    if (hasViews) {
      counts.put(ApplicationPart.VIEWS, 1);
    }
    return counts;
  }

  /** Returns the named application of a name, which the node must have, or else the main one. */
  public RaftApplication<?, ?, ?> get(Optional<String> name) {
    if (name.equals(Optional.of(ApplicationPart.VIEWS))) {
      return table.get();
    }
    return name.isEmpty() ? main : Objects.requireNonNull(named.get(name.get())).application();
  }

  /**
   * Returns the factory that discards the storage of a partition; empty if the node lacks it. A map
   * does not say whose a removed partition was, but only the main application can lose a partition
   * while nodes run it.
   */
  public Optional<StateMachineFactory<?, ?, ?>> factoryOf(ClusterMap map, PartitionId partition) {
    Optional<String> name =
        Optional.ofNullable(map.partition(partition)).flatMap(MappedPartition::application);
    return name.isEmpty()
            || named.containsKey(name.get())
            || name.get().equals(ApplicationPart.VIEWS)
        ? Optional.of(get(name).factory())
        : Optional.empty();
  }
}

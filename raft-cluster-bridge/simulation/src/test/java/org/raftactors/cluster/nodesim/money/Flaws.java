package org.raftactors.cluster.nodesim.money;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The bad commands of one cluster.
 *
 * <p>Half of the recording runs have <i>bad commands</i>, which take a few seconds, take twelve
 * seconds, hang, or throw late. They come as requests with or without an id, as messages, and as
 * scheduled commands. Such a command pauses its thread in virtual time, and meanwhile heeds an
 * interrupt, reads rows, or notices nothing ({@code Flaw}). It is fixed when its storm ends. Half
 * of these runs set a {@code command-timeout}. The operator resumes the keys that {@code explain}
 * names, and only a key that has had a bad command may be among them. Ordinary commands also pause
 * briefly, so that deliveries are divided.
 */
public final class Flaws {

  private final Map<String, Flaw> unfixed = new HashMap<>();
  private final Map<String, Integer> runs = new HashMap<>();

  public void add(Order order, Flaw flaw) {
    unfixed.put(order.toString(), flaw);
  }

  /** Makes a command sound on all nodes. If it is running, it returns at once. */
  public void fix(Order order) {
    unfixed.remove(order.toString());
  }

  public Optional<Flaw> of(String command) {
    return Optional.ofNullable(unfixed.get(command.strip()));
  }

  /** Notes that a leader begins to run a bad command. */
  public void begins(String command) {
    runs.merge(command.strip(), 1, Integer::sum);
  }

  /** Returns how often a command has begun while it was bad. */
  public int runsOf(Order order) {
    return runs.getOrDefault(order.toString(), 0);
  }
}

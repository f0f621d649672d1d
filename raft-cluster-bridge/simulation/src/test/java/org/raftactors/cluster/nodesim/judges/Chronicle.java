package org.raftactors.cluster.nodesim.judges;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.raftactors.ApplyContext;
import org.raftactors.PartitionId;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.mail.Mail;
import org.raftactors.cluster.nodesim.money.Money;
import org.raftactors.cluster.nodesim.process.World;

/**
 * The one true history of each key, as the state machines have applied it. It judges durability,
 * since no replica may ever continue a key differently, and that each command is applied at most
 * once, and never if it was rejected.
 */
public final class Chronicle {

  /** The virtual time at which any replica has first applied an entry, and the entry's term. */
  record Application(long at, long term) {}

  /** What a state machine has learned about a command, which all replicas must agree on. */
  public record Context(
      long generation,
      long index,
      long term,
      Instant timestamp,
      Optional<String> typeName,
      int place,
      int commands,
      long random) {

    static Context of(ApplyContext at) {
      return new Context(
          at.generation(),
          at.index(),
          at.term(),
          at.timestamp(),
          at.typeName(),
          at.placeInEntry(),
          at.commandsInEntry(),
          at.random().nextLong());
    }
  }

  private final World world;
  private final String cluster;
  private final Map<String, String> values = new TreeMap<>();
  private final Map<String, String> results = new TreeMap<>();
  private final Set<String> rejected = new HashSet<>();
  private final Set<String> acknowledged = new LinkedHashSet<>();
  private final Map<String, String> forbidden = new HashMap<>();
  private final Map<String, Context> contexts = new HashMap<>();
  private final Map<String, Application> applications = new HashMap<>();
  private final Money money;
  private final Mail mail;
  private final CallOrder order;

  public Chronicle(World world, String cluster) {
    this.money = new Money(world, cluster);
    this.mail = new Mail(world);
    this.order = new CallOrder(world);
    this.world = world;
    this.cluster = cluster;
  }

  /** Returns the name of the cluster, with which each of its entries begins. */
  public String cluster() {
    return cluster;
  }

  /** Returns the history of the accounts, which are not among the keys of this class. */
  public Money money() {
    return money;
  }

  /** Returns the history of the mailboxes, which are not among the keys of this class either. */
  public Mail mail() {
    return mail;
  }

  public CallOrder order() {
    return order;
  }

  /** Gives a key the value that a recovery or a backup begins with. */
  void inherit(String key, String value) {
    for (String entry : value.strip().split(" ", -1)) {
      values.put(key, Ledger.append(value(key), entry));
      results.put(entry, value(key));
      acknowledged.add(entry);
      applications.put(entry, new Application(0, 0));
    }
  }

  boolean isRejected(String entry) {
    return rejected.contains(entry) || forbidden.containsKey(entry);
  }

  /** Returns the observer for the state machines of a machine. */
  public Ledger.Observer observer(String machine) {
    return new Ledger.Observer() {
      @Override
      public void applied(PartitionId partition, ApplyContext context, String key, String value) {
        Chronicle.this.applied(machine + " in " + partition + " at " + context.index(), key, value);
        String entry = lastEntry(value);
        Context here = Context.of(context);
        Context first = contexts.putIfAbsent(entry, here);
        if (first != null && !first.equals(here)) {
          world.fail(
              "durability",
              "%s applies %s with %s instead of %s".formatted(machine, entry, here, first));
        } else if (first == null) {
          applications.putIfAbsent(entry, new Application(world.now(), context.term()));
          order.applied(entry, context.generation());
        }
      }

      @Override
      public void restored(PartitionId partition, String key, String value) {
        seen("a snapshot of " + partition + " on " + machine, key, value);
      }
    };
  }

  private void applied(String where, String key, String value) {
    String known = value(key);
    if (known.startsWith(value)) {
      return;
    }
    String entry = lastEntry(value);
    if (!value.equals(Ledger.append(known, entry))) {
      world.fail(
          "durability", "%s made [%s] of %s, which was [%s]".formatted(where, value, key, known));
    } else if (results.put(entry, value) != null) {
      world.fail("exactly once", "%s applied %s twice: [%s]".formatted(where, entry, value));
    } else if (rejected.contains(entry)) {
      world.fail("exactly once", where + " applied " + entry + ", which had been rejected");
    } else if (forbidden.containsKey(entry)) {
      world.fail("exactly once", where + " applied " + entry + ", but " + forbidden.get(entry));
    }
    values.put(key, value);
  }

  static String lastEntry(String value) {
    return value.substring(value.lastIndexOf(' ', value.length() - 2) + 1).strip();
  }

  /** Checks that a key has had a value at some time. */
  public void seen(String where, String key, String value) {
    if (!value(key).startsWith(value)) {
      world.fail(
          "durability",
          "%s has [%s] for %s, which is [%s]".formatted(where, value, key, value(key)));
    }
  }

  /** Checks that an acknowledged entry has been applied, with the result that its client got. */
  public void acknowledged(String entry, String result) {
    acknowledged.add(entry);
    if (!result.equals(results.get(entry))) {
      world.fail(
          "exactly once",
          "%s was acknowledged with [%s], but gave [%s]"
              .formatted(entry, result, results.get(entry)));
    }
  }

  /** Notes that an entry will definitely not be applied, according to the product. */
  public void rejected(String entry, Object rejection) {
    rejected.add(entry);
    if (results.containsKey(entry)) {
      world.fail("exactly once", entry + " has been applied, but its client got " + rejection);
    }
  }

  /** Notes that an entry must not have been applied, and must not be until it is allowed. */
  public void forbid(String entry, String reason) {
    forbidden.put(entry, reason);
    if (results.containsKey(entry)) {
      world.fail("exactly once", entry + " has been applied, but " + reason);
    }
  }

  public void allow(String entry) {
    forbidden.remove(entry);
  }

  /** Returns the entries that have been acknowledged so far. */
  public List<String> acknowledgedEntries() {
    return List.copyOf(acknowledged);
  }

  /** Returns the time of the log at which an entry was applied, or null if it has not been. */
  public Instant timeOf(String entry) {
    return contexts.containsKey(entry) ? contextOf(entry).timestamp() : null;
  }

  /** Returns the context of an entry that has been applied. */
  public Context contextOf(String entry) {
    return contexts.get(entry);
  }

  Application applicationOf(String entry) {
    return applications.get(entry);
  }

  /** Returns the time of the log at the last write of a key, or the epoch before the first. */
  public Instant lastTimeOf(String key) {
    return Objects.requireNonNullElse(timeOf(lastEntry(value(key))), Instant.EPOCH);
  }

  /** Returns the newest value of a key that any replica has had. */
  public String value(String key) {
    return values.getOrDefault(key, "");
  }

  /** Returns the value that an entry gave its key, or null if the entry has not been applied. */
  public String resultOf(String entry) {
    return results.get(entry);
  }
}

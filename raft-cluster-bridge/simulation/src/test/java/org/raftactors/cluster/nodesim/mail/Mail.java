package org.raftactors.cluster.nodesim.mail;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import org.raftactors.cluster.nodesim.process.World;

/**
 * Judges the journals of the {@link Mailroom mailboxes} of one cluster. The messages of a pair must
 * be received once each and in their order, and then be settled likewise, with their own results.
 * All replicas of a mailbox must write the same journal.
 */
public final class Mail {

  public static final String JUDGE = "outbox";

  private final World world;
  private final Map<String, List<String>> journals = new HashMap<>();

  /** The lines that are due in the journals, by their mailbox, their kind and the other mailbox. */
  private final Map<String, Queue<String>> due = new TreeMap<>();

  private boolean isInherited;
  private boolean isEven;

  public Mail(World world) {
    this.world = world;
  }

  /**
   * Notes that a restore or a recovery has made the first state. Either side of a pair may then
   * have lost messages, so the only promise is that no journal has a line twice.
   */
  public void inherit() {
    isInherited = true;
  }

  /** Notes that the first state is a restore point, in which both sides of each pair fit. */
  public void forbidRepairs() {
    isEven = true;
  }

  public boolean mayNeedRepairs() {
    return isInherited && !isEven;
  }

  public boolean isInherited() {
    return isInherited;
  }

  /** Judges the line that a replica has just added to the journal of a mailbox. */
  public void noted(String machine, String mailbox, List<String> journal) {
    int place = journal.size() - 1;
    String line = journal.get(place);
    List<String> known = journals.computeIfAbsent(mailbox, any -> new ArrayList<>());
    if (journal.indexOf(line) < place) {
      world.fail(JUDGE, mailbox + " on " + machine + " has " + line + " twice");
    } else if (isInherited) {
      world.count("outbox: line in an inherited journal");
    } else if (place == known.size()) {
      known.add(line);
      judgeNew(machine, mailbox, line.split(" ", 3), journal.size());
    } else if (place > known.size() || !known.get(place).equals(line)) {
      world.fail(JUDGE, mailbox + " on " + machine + " has " + journal + " instead of " + known);
    }
  }

  private void judgeNew(String machine, String mailbox, String[] words, int place) {
    String kind = words[0];
    String other = words[1];
    String rest = words[2];
    world.count("outbox: " + kind);
    world.trace().mix(rest.hashCode());
    if (kind.equals("sent")) {
      dueIn(other, "received", mailbox).add(rest);
      return;
    }
    String expected = dueIn(mailbox, kind, other).poll();
    if (!rest.equals(expected)) {
      world.fail(
          JUDGE,
          "%s on %s has %s [%s] of %s, but the next of that pair is [%s]"
              .formatted(mailbox, machine, kind, rest, other, expected));
    } else if (kind.equals("received")) {
      dueIn(other, "settled", mailbox).add(rest + " " + place);
    }
  }

  private Queue<String> dueIn(String mailbox, String kind, String other) {
    return due.computeIfAbsent(mailbox + " " + kind + " " + other, any -> new ArrayDeque<>());
  }

  /** Describes the first missing line of each pair that has unsettled messages. */
  public List<String> missing() {
    return due.entrySet().stream()
        .filter(each -> !each.getValue().isEmpty())
        .map(each -> each.getKey() + " " + each.getValue().element())
        .toList();
  }
}

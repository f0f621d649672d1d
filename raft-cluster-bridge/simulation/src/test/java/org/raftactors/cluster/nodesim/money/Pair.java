package org.raftactors.cluster.nodesim.money;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.raftactors.cluster.StalledPair;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.internal.core.post.Letter;

/**
 * Judges the messages from one account to another in one cluster. Each message must arrive once and
 * in its order, unless the operator drops it.
 *
 * <p>The numbers of this judge never begin again, and count direct messages, too. So they differ
 * from those of the product once a pair has been forgotten or has had a direct message.
 */
public final class Pair {

  /**
   * What the pairs of a cluster may do.
   *
   * @param forgets whether idle pairs can be forgotten within the run
   * @param doubtsOldMessages whether the cluster forgets pairs, and has begun with an uneven state
   * @param inheritedFloor the highest floor of a partition in the first state
   */
  record Rules(boolean forgets, boolean doubtsOldMessages, long inheritedFloor) {}

  private record Message(long number, long millis, Order order) {}

  private final World world;
  private final String name;
  private final Books.Numbers first;
  private final Rules rules;
  private final ArrayDeque<Message> due = new ArrayDeque<>();
  private final List<Message> skipped = new ArrayList<>();
  private final Set<Long> arrived = new HashSet<>();
  private final Set<Long> dropped = new HashSet<>();

  /** The numbers of the direct messages in their order. The product gives these no number. */
  private final List<Long> direct = new ArrayList<>();

  /** For each number, the calls to drop it that have not answered "no". */
  private final Map<Long, Integer> drops = new HashMap<>();

  /** The reused number whose drop the first state has noted, or 0. */
  private final long notedDrop;

  private final Map<String, Long> numbers = new HashMap<>();

  /** For the number of a message, the reminders that may have been on their way before it. */
  private final Map<Long, Set<Order>> mayComeFirst = new HashMap<>();

  /** Tells whether a first message can look as if the target had received and forgotten it. */
  private final boolean mayBeTooOld;

  private long sent;
  private long lastArrived;
  private long earliestMillis = Long.MAX_VALUE;
  private boolean hasHadLetter;
  private boolean mayStall;
  private boolean isTouched;
  private long repairedAt = Long.MAX_VALUE;

  /** Begins with stored numbers, and with the commands that the target has already applied. */
  Pair(World world, String name, Books.Numbers first, Set<String> applied, Rules rules) {
    this.rules = rules;
    this.world = world;
    this.name = name;
    this.first = first;
    this.sent = first.sent.number();
    this.mayBeTooOld = rules.doubtsOldMessages && (mayBeginAgain() || !first.hasLiveMark());
    this.mayStall = first.isStalled || !first.fit();
    Books.Mark mark = first.received;
    this.notedDrop = new Letter("", "", mark.number(), 0, mark.previous(), mark.hash()).notedDrop();
    drops.put(notedDrop, 1);
    for (Books.Mark each : first.waiting) {
      boolean isNew = each.number() > first.received.number() || first.isMarkOutlived();
      boolean isApplied = applied.contains(each.command());
      if (first.fit() ? isNew && !(isApplied && mayBeTooOld) : !isApplied) {
        owe(new Message(each.number(), each.millis(), Order.parse(each.command())));
      }
    }
  }

  static boolean isShortLived(String name) {
    return Bank.SHORT_LIVED.stream().anyMatch(name::contains);
  }

  /** Tells whether the pair can be forgotten, after which the product's numbers begin again. */
  public boolean mayBeginAgain() {
    return isShortLived(name) || rules.forgets;
  }

  /**
   * Returns this judge's number of a message that the operator names, or -1 if the message was
   * never due. Without a readable command, the product's number identifies it.
   */
  public long numberOf(StalledPair item) {
    long number = item.next();
    for (long each : direct) {
      number += each <= number ? 1 : 0;
    }
    return numbers.getOrDefault(item.command().orElse("").strip(), mayBeginAgain() ? -1 : number);
  }

  /** Judges a state at rest in a run that forgets no pairs, where the audit needs all marks. */
  void demandMarkIn(Books books) {
    if (!isShortLived(name)
        && hasHadLetter
        && !books.pairs.getOrDefault(name, new Books.Numbers()).hasLiveMark()) {
      fail("is being forgotten, although both accounts have rows");
    }
  }

  private void owe(Message message) {
    numbers.put(message.order.toString(), message.number);
    due.add(message);
    earliestMillis = Math.min(earliestMillis, message.millis);
    mayStall |= message.order.id().endsWith(Order.REFUSED);
  }

  /** Notes the path of the message that has just arrived. A direct message leaves no mark. */
  void tookPath(boolean isDirect) {
    hasHadLetter |= !isDirect;
    if (isDirect) {
      direct.add(lastArrived);
    }
  }

  /** Notes a message, and the reminders that the account may have sent to the same target. */
  void sent(Booking booking, Set<Order> perhapsSent) {
    owe(new Message(++sent, booking.millis(), Order.parse(booking.sent())));
    mayComeFirst.put(sent, perhapsSent);
  }

  /**
   * No judge sees when a reminder is sent, unless the first state has it as a message. So it may
   * come before the payments that its account has made to itself since it was due or answered.
   */
  void reminded(Order reminder, long millis) {
    if (due.stream()
        .allMatch(each -> mayComeFirst.getOrDefault(each.number, Set.of()).contains(reminder))) {
      owe(new Message(++sent, millis, reminder));
      due.addFirst(due.removeLast());
    }
    arrived(reminder);
  }

  void arrived(Order order) {
    if (due.stream().noneMatch(each -> each.order.equals(order))) {
      fail("has delivered " + order + ", which is not among the due " + due);
      return;
    } else if (awaitsRepair()) {
      fail("has delivered " + order + ", although its numbers do not fit");
    }
    Message message = due.remove();
    for (; !message.order.equals(order); message = due.remove()) {
      skipped.add(message);
      if (isOwed(message)) {
        fail("has delivered " + order + " before " + message);
      }
    }
    arrived.add(message.number);
    lastArrived = message.number;
    if (dropped.contains(message.number)) {
      fail("has delivered the dropped " + message);
    }
  }

  /**
   * {@code RaftCluster.redeliver}: a repair tells by the log times which messages the target had
   * applied, so it may skip a message from a clock that was set back.
   */
  private boolean isOwed(Message message) {
    boolean looksOld =
        message.number <= first.received.number() && message.millis <= first.received.millis();
    return !looksOld && (!mayStall || drops.getOrDefault(message.number, 0) == 0);
  }

  /** Tells whether a message must still arrive. */
  boolean owes(String command) {
    return due.stream().anyMatch(each -> isOwed(each) && each.order.toString().equals(command));
  }

  /** Returns the oldest message that must arrive and has not. */
  public Optional<Order> missing() {
    return Stream.concat(skipped.stream(), due.stream())
        .filter(this::isOwed)
        .map(Message::order)
        .findFirst();
  }

  /** Returns the money in the messages that have not arrived. */
  long centsAway() {
    return Stream.concat(skipped.stream(), due.stream())
        .mapToLong(each -> each.order.cents())
        .sum();
  }

  public String from() {
    return name.substring(0, name.indexOf('>'));
  }

  public String to() {
    return name.substring(name.indexOf('>') + 1);
  }

  /** Returns the product's number of the next letter to arrive, which may not have been sent. */
  public long next() {
    return (due.isEmpty() ? sent + 1 : due.element().number) - direct.size();
  }

  /** Tells whether the pair has had any cause to wait for the operator. */
  public boolean mayStall() {
    return mayStall || mayBeTooOld;
  }

  /** Tells whether the numbers do not fit, and nobody has tried to repair them. */
  public boolean awaitsRepair() {
    return !first.fit() && !isTouched;
  }

  /** Notes a call of the operator that holds the pair, or an exception at its target. */
  public void held() {
    mayStall = true;
  }

  /** Notes a call of the operator, which drops the message with a number unless that is 0. */
  public void called(long number) {
    isTouched = true;
    drops.merge(number, 1, Integer::sum);
  }

  /** Judges the answer to such a call. Several calls may report the same drop. */
  public void answered(long number, boolean done) {
    if (!done) {
      drops.merge(number, -1, Integer::sum);
      return;
    } else if (number > 0
        && number == first.received.number()
        && first.received.previous() == first.received.hash()) {
      return; // The answer may speak of a drop in the cluster that the first state comes from.
    } else if (number > 0 && number == notedDrop) {
      return;
    } else if (!mayStall()) {
      fail("has accepted a repair, although it has never had a cause to stall");
    } else if (number > sent || arrived.contains(number)) {
      fail("has dropped message " + number + ", which was not waiting");
    }
    dropped.add(number);
    // The drop of a number that the target has received before leaves the numbers as they are.
    boolean repairs = number == 0 || number > first.received.number();
    if (repairs && !first.fit() && repairedAt == Long.MAX_VALUE) {
      world.count(Money.REPAIRED);
      repairedAt = world.now();
    }
  }

  /** Judges an item of a list that the operator has asked for at some time. */
  void listed(StalledPair item, long askedAt) {
    if (item.tooOld() && !awaitsRepair() && hasOnlyNewMessages()) {
      fail("doubts a message that was sent after the restore, in " + item);
    } else if (mayBeTooOld && !item.refused() && mayComeFromForgetting(item)) {
      mayStall = true;
    } else if (item.refused() ? !mayStall : (first.fit() || repairedAt < askedAt)) {
      fail("is listed without a cause as " + item);
    } else if (awaitsRepair()
        && (item.refused()
            || item.settled() != first.settled()
            || item.received() != first.received.number())) {
      fail("is listed with the wrong numbers as " + item);
    }
  }

  /** A clock that was set back can make a new message look older than the inherited floor. */
  private boolean hasOnlyNewMessages() {
    return rules.forgets
        && first.waiting.isEmpty()
        && first.fit()
        && !isTouched
        && earliestMillis > rules.inheritedFloor;
  }

  private boolean mayComeFromForgetting(StalledPair item) {
    // The sender may be older than the forgetting at its target, which no mark can show.
    // A pair without any mark in the first state begins with 1 at both keys, so its numbers fit.
    boolean isInherited = first.sent.number() > 0 || first.received.number() > 0;
    boolean senderMayBeOlder = mayBeginAgain() && isInherited && !first.hasLiveMark();
    // After the drop of a first message that is too old, the later messages count as reused.
    boolean followsADrop =
        drops.entrySet().stream()
            .anyMatch(
                calls ->
                    calls.getValue() > 0
                        && (mayBeginAgain() ? calls.getKey() != 0 : calls.getKey() == 1));
    return item.tooOld() || senderMayBeOlder || followsADrop;
  }

  private void fail(String problem) {
    world.fail(Money.JUDGE, this + " " + problem);
  }

  @Override
  public String toString() {
    return "%s (at first %d sent, %d settled, %d received)"
        .formatted(name, first.sent.number(), first.settled(), first.received.number());
  }
}

package org.raftactors.cluster.nodesim.money;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.raftactors.ApplyContext;
import org.raftactors.cluster.StalledPair;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.internal.actor.machine.applying.BatchContext;

/**
 * The one true history of the accounts of one cluster, as the state machines have booked it. It
 * judges each booking, the lists of stalled pairs, and the sum of all money.
 */
public final class Money {

  public static final String JUDGE = "money";

  /** Counts the pairs whose numbers did not fit after a restore or a recovery, and now do. */
  public static final String REPAIRED = "money: pair repaired";

  /** Counts the commands that were rejected because a pair of their account did not fit. */
  public static final String HELD = "money: held account rejects a command";

  /** Counts the runs that have ended with the exact sum. */
  public static final String EXACT = "money: sum is exact";

  private final World world;
  private final String cluster;
  private final RequestIds ids;
  private final Agenda agenda;
  private final CallHistory calls;
  private final Flaws flaws = new Flaws();
  private final Map<String, List<Booking>> bookings = new TreeMap<>();
  private final Map<String, Pair> pairs = new TreeMap<>();
  private final Set<String> applied = new HashSet<>();
  private final Set<String> rejected = new HashSet<>();
  private final Set<String> badKeys = new TreeSet<>();
  private final Set<String> places = new HashSet<>();
  private final Set<String> copied = new HashSet<>();

  /** The money of the first state with its due messages, and of all deposits since. */
  private long cents;

  private boolean forgets;
  private boolean namesKeys;
  private boolean records;
  private boolean isRestoredEvenly;
  private boolean doubtsOldMessages;
  private long inheritedFloor = Long.MIN_VALUE;

  public Money(World world, String cluster) {
    this.world = world;
    this.cluster = cluster;
    this.ids = new RequestIds(world);
    this.agenda = new Agenda(world);
    this.calls = new CallHistory(world);
  }

  public Agenda agenda() {
    return agenda;
  }

  public CallHistory calls() {
    return calls;
  }

  public Flaws flaws() {
    return flaws;
  }

  /** Gives a command a flaw. The messages to its account may stall from now on. */
  public void spoil(Order order, Flaw flaw) {
    flaws.add(order, flaw);
    addBadKey(order.account());
  }

  private void addBadKey(String account) {
    badKeys.add(account);
    Bank.MAIN_ACCOUNTS.forEach(from -> pair(from, account).held());
  }

  public boolean hasBadKeys() {
    return !badKeys.isEmpty();
  }

  /** Returns the key that a finding names, if it has had a bad command here or before a restore. */
  public Optional<String> badKeyIn(Finding finding) {
    return badKeys.stream().filter(finding.text()::contains).findAny();
  }

  public RequestIds ids() {
    return ids;
  }

  static String nameOf(String from, String to) {
    return from + ">" + to;
  }

  /** Notes that pairs can be forgotten within this run. */
  public void expectForgetting() {
    forgets = true;
  }

  /** Notes that the first state will be a point in time of a cluster that has lost nothing. */
  public void expectEvenRestore() {
    isRestoredEvenly = true;
  }

  /** Sets the first state, which a restore or a recovery has taken from another cluster. */
  public void beginWith(Books books, Money parent) {
    doubtsOldMessages = forgets && !isRestoredEvenly;
    inheritedFloor = books.highestFloor();
    books.bookings.forEach((account, all) -> bookings.put(account, new ArrayList<>(all)));
    bookings.values().forEach(all -> all.forEach(each -> applied.add(each.command())));
    books.pairs.forEach(
        (name, numbers) -> {
          pairs.put(name, new Pair(world, name, numbers, applied, rules()));
          world.count("money: inherited pair " + (numbers.fit() ? "fits" : "does not fit"));
        });
    // The messages to a held account wait, as those to a suspended account do.
    for (Pair misfit : pairs().stream().filter(it -> records && it.awaitsRepair()).toList()) {
      for (String account : List.of(misfit.from(), misfit.to())) {
        (Bank.MAIN_ACCOUNTS.contains(account) ? Bank.MAIN_ACCOUNTS : Bank.SECOND_ACCOUNTS)
            .forEach(from -> pair(from, account).held());
      }
    }
    cents = books.cents() + pairs.values().stream().mapToLong(Pair::centsAway).sum();
    parent.demandDueMessagesIn(books);
    ids.beginWith(books, parent.ids);
    agenda.beginWith(books);
    calls.beginWith(books, parent.calls);
    parent.badKeys.forEach(this::addBadKey);
  }

  /** A sender must never lose a message without the command that sent it. */
  private void demandDueMessagesIn(Books books) {
    for (List<Booking> all : books.bookings.values()) {
      for (Booking each : all.stream().filter(one -> !one.sent().isEmpty()).toList()) {
        String name = nameOf(each.account(), Order.parse(each.sent()).account());
        if (pairs.containsKey(name)
            && pairs.get(name).owes(each.sent())
            && books.pairs.getOrDefault(name, new Books.Numbers()).waiting.stream()
                .noneMatch(message -> message.command().equals(each.sent()))) {
          world.fail(JUDGE, "a copy of the state has " + each + " without its due message");
        }
      }
    }
  }

  /** Notes a booking in a log that a recovery has copied. The first state covers it. */
  public void copied(ApplyContext context, Booking booking) {
    copied.add(context.term() + " " + context.index() + " " + booking);
  }

  /** Judges what a state machine has booked. */
  public void booked(String machine, ApplyContext context, Booking booking) {
    places.add(context.index() + " " + booking.command());
    if (copied.contains(context.term() + " " + context.index() + " " + booking)) {
      return;
    }
    List<Booking> known = bookings.computeIfAbsent(booking.account(), any -> new ArrayList<>());
    if (booking.number() == known.size()) {
      known.add(booking);
      calls.booked(booking);
      judgeNew(machine, booking);
      if (!booking.sender().isEmpty()) {
        pair(booking.sender(), booking.account())
            .tookPath(context instanceof BatchContext it && it.isDirect());
      }
      ids.booked(booking);
      agenda.booked(booking);
    } else if (booking.number() > known.size() || !known.get(booking.number()).equals(booking)) {
      world.fail(JUDGE, machine + " has booked " + booking + ", which does not continue " + known);
    }
  }

  private void judgeNew(String machine, Booking booking) {
    Order order = Order.parse(booking.command());
    world.count("money: " + order.kind());
    world.trace().mix(booking.toString().hashCode());
    if (world.trace().isDetailed()) {
      world.trace().remark(machine, "books " + booking);
    }
    if (!applied.add(booking.command())) {
      world.fail(JUDGE, machine + " has applied " + order + " twice");
    } else if (order.kind() == Order.Kind.CREDIT || order.kind() == Order.Kind.REFUND) {
      pair(booking.sender(), order.account()).arrived(order);
    } else if (order.comesByItself()) {
      pair(order.account(), order.account()).reminded(order, booking.millis());
    } else if (rejected.contains(booking.command())
        || !order.id().startsWith(cluster)
        || !booking.sender().isEmpty()) {
      world.fail(JUDGE, machine + " has booked " + booking + ", which no caller has wanted");
    } else if (namesKeys && !misfitsOf(order.account()).isEmpty()) {
      world.fail(
          JUDGE,
          machine
              + " has booked "
              + booking
              + " before the repair of "
              + misfitsOf(order.account()));
    } else if (order.kind() == Order.Kind.DEPOSIT) {
      cents += order.cents();
    }
    if (!booking.sent().isEmpty()) {
      String to = Order.parse(booking.sent()).account();
      pair(order.account(), to)
          .sent(booking, to.equals(order.account()) ? perhapsSentBefore(booking) : Set.of());
    }
  }

  /** Returns the commands that an account may have sent to itself unseen before a booking. */
  private Set<Order> perhapsSentBefore(Booking booking) {
    return Stream.concat(
            agenda.perhapsSentBy(booking.millis()), calls.perhapsSentBy(booking.millis()))
        .filter(each -> each.account().equals(booking.account()))
        .collect(Collectors.toSet());
  }

  private List<Pair> misfitsOf(String account) {
    return pairs.values().stream()
        .filter(it -> it.awaitsRepair() && List.of(it.from(), it.to()).contains(account))
        .toList();
  }

  /**
   * Notes what leaders can hold after an uneven restore.
   *
   * @param messages true if they record
   * @param commands true if they know the key of each command
   */
  public void expectHolds(boolean messages, boolean commands) {
    records = messages;
    namesKeys = commands;
  }

  /** Judges a definite answer to a caller. */
  public void answered(Order order, boolean isCommitted) {
    if (applied.contains(order.toString()) != isCommitted) {
      world.fail(JUDGE, order + " was wrongly " + (isCommitted ? "acknowledged" : "rejected"));
    } else if (!isCommitted) {
      rejected.add(order.toString());
    }
  }

  /** Judges the result that a caller got, which must be the one booking of its order. */
  public void confirmed(Order order, String result) {
    Booking booking = Booking.parse(result);
    if (!booking.command().equals(order.toString())
        || !bookings.getOrDefault(order.account(), List.of()).contains(booking)) {
      world.fail(JUDGE, order + " was wrongly acknowledged with " + booking);
    }
  }

  /** Judges a command in a stream, which must leave out the deliveries that had no effect. */
  public void streamed(long index, String command) {
    if (!places.contains(index + " " + command.strip())) {
      world.fail(JUDGE, "a stream has " + command + " at " + index + ", where it was not applied");
    }
  }

  public boolean hasBooked(Order order) {
    return applied.contains(order.toString());
  }

  /** Returns the number of all bookings. */
  public int booked() {
    return applied.size();
  }

  public Pair pair(String from, String to) {
    return pairs.computeIfAbsent(
        nameOf(from, to), name -> new Pair(world, name, new Books.Numbers(), Set.of(), rules()));
  }

  private Pair.Rules rules() {
    return new Pair.Rules(forgets, doubtsOldMessages, inheritedFloor);
  }

  public List<Pair> pairs() {
    return List.copyOf(pairs.values());
  }

  /** Judges a list of stalled pairs. An audit must list each pair whose numbers do not fit. */
  public void listed(List<StalledPair> list, long askedAt, boolean isOfAnAudit) {
    List<Pair> unlisted = new ArrayList<>(pairs().stream().filter(Pair::awaitsRepair).toList());
    for (StalledPair item : list) {
      pair(item.from(), item.to()).listed(item, askedAt);
      unlisted.remove(pair(item.from(), item.to()));
    }
    if (isOfAnAudit && !unlisted.isEmpty()) {
      world.fail(JUDGE, "an audit has not listed " + unlisted + " among " + list);
    }
  }

  /**
   * Judges the state of a cluster in which all messages have arrived. Only the money of dropped
   * messages may be missing.
   */
  public void demandExact(Books books) {
    books.pairs.forEach(
        (name, numbers) -> {
          if (!numbers.waiting.isEmpty() || numbers.isStalled || !numbers.fit()) {
            world.fail(JUDGE, pairs.get(name) + " is not at rest, and keeps " + numbers.waiting);
          }
        });
    long expected = cents - pairs.values().stream().mapToLong(Pair::centsAway).sum();
    if (books.cents() != expected) {
      world.fail(JUDGE, "the accounts have " + books.cents() + " cents instead of " + expected);
    } else if (!books.bookings.equals(bookings)) {
      world.fail(JUDGE, "the accounts have " + books.bookings + " instead of " + bookings);
    }
    if (!forgets) {
      pairs.values().forEach(pair -> pair.demandMarkIn(books));
    }
    agenda.demandExact(books);
    world.count(EXACT);
  }
}

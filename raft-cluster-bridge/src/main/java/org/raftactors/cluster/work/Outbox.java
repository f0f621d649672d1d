package org.raftactors.cluster.work;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.FrozenMap;
import org.raftactors.KeyRange;
import org.raftactors.SnapshotView;
import org.raftactors.cluster.work.OutboxFormat.Applied;
import org.raftactors.cluster.work.OutboxFormat.Audit;
import org.raftactors.cluster.work.OutboxFormat.Bytes;
import org.raftactors.cluster.work.OutboxFormat.Deliver;
import org.raftactors.cluster.work.OutboxFormat.Ignored;
import org.raftactors.cluster.work.OutboxFormat.Letter;
import org.raftactors.cluster.work.OutboxFormat.Page;
import org.raftactors.cluster.work.OutboxFormat.Pair;
import org.raftactors.cluster.work.OutboxFormat.Receipt;
import org.raftactors.cluster.work.OutboxFormat.Scan;
import org.raftactors.cluster.work.OutboxFormat.Settle;
import org.raftactors.cluster.work.OutboxFormat.Step;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.codec.bounded.CodecCalls;
import org.raftactors.internal.support.codec.bounded.ValueTooLargeException;

/**
 * A part of a state machine that sends messages from one key to another, even across partitions.
 * The target's {@link Receiver} gets each message exactly once, and in the order of its <i>pair</i>
 * of sender and target. The sender's {@link Settler} then gets the receiver's result exactly once.
 * An {@link OutboxRelay} on every node moves the messages.
 *
 * <p>The state machine keeps the outbox in a field. It passes the relay's packets to {@link #apply}
 * and {@link #query}, and includes the outbox in its snapshot, restore, split and merge. The outbox
 * is deterministic, lives on the heap, and belongs to the state machine's thread. It does not work
 * in a partition that was created by name, because keys do not lead to such a partition.
 *
 * <p>The messages of a pair are numbered, and the numbers are stored for good. If a restore from a
 * backup leaves the two sides with numbers that do not fit, the pair stalls. {@link
 * org.raftactors.cluster.RaftCluster#auditPairs} lists such pairs, and {@link
 * org.raftactors.cluster.RaftCluster#redeliver} repairs them. So do {@link #resetSent} and {@link
 * #resetReceived}, in commands of your own.
 *
 * <p>A {@code DiskMachine} cannot keep an outbox. It sends commands with {@code Rows.send}.
 *
 * <h2>Connecting an outbox</h2>
 *
 * <p>The recipe {@code Transfers} in the examples shows these steps:
 *
 * <ol>
 *   <li>Add one record that carries an {@code OutboxPacket} to your commands, queries and results,
 *       and list it in their {@code @JsonSubTypes}. A codec of your own stores {@code
 *       packet.bytes()}. <b>Never accept this command from your own callers.</b>
 *   <li>Pass these packets to the outbox's {@code apply} and {@code query}. Also call its {@code
 *       snapshot}, {@code restore}, {@code split} and {@code merge} from the state machine's
 *       methods with those names.
 *   <li>Make the relay with {@code OutboxRelay.of}, and call its {@code run(node, "relay",
 *       application)} on every node. That method also takes a {@code NamedApplication}.
 * </ol>
 *
 * <p>The relay delivers only the oldest waiting message of a pair. The target applies only the next
 * number, and keeps its last result for retries. Unlike request ids, the numbers never expire, so a
 * delivery may be delayed for any time. The relay settles a message only with a result that the
 * target has committed, and never after a timeout, because a delivery with an unknown outcome may
 * still be applied.
 *
 * <h2>Limits</h2>
 *
 * <p>{@code send} refuses a message that weighs more than 16 KiB. It also refuses if the pair has
 * 100 waiting messages, or those of the partition weigh 32 MiB. A refusal returns {@code TOO_LARGE}
 * or {@code FULL} and throws nothing, so check the result.
 *
 * <ul>
 *   <li><b>A transfer is not atomic for readers.</b> Between the calls of the receiver and of the
 *       settler, the target has the money, and the sender still counts it as in flight. The sum of
 *       the available balances is exact whenever no transfer is open.
 *   <li>The outbox keeps no history. To learn which transfers were refunded, record that in the
 *       settler.
 *   <li>The numbers of a pair, and its last message and result, stay on the heap for good. They
 *       have no bound, so they grow with the number of pairs that have ever exchanged a message.
 *   <li>A pair completes one message at a time, with two log entries. The relay handles up to 256
 *       pairs of a partition together, and waits for all of them. While a target's partition is
 *       down, its messages therefore delay the other messages from the same partition, and can fill
 *       the outbox.
 *   <li>An idle relay polls every 250 ms, which keeps the partitions from sleeping.
 *   <li>Messages stay within one application.
 *   <li>The codecs of messages and results run inside {@code apply}. A replica that cannot decode a
 *       message stops, so upgrade all nodes before you send a new kind of message.
 * </ul>
 *
 * <h2>Repairing a pair</h2>
 *
 * <p>After a restore or a recovery, the two keys of a pair may be from different moments. The
 * target ignores a number that does not fit, so the pair stalls with its transfers open. Once the
 * relay runs, the node audits the pairs of an outbox and reports them, and you repair them with
 * {@code raft-admin}, as the manual describes for pairs on disk. Until then, both keys of such a
 * pair reject all requests with an id, a session or a ticket. A plain {@code propose} still reaches
 * them.
 *
 * <p>{@code redeliver} deletes the waiting messages that the target had already applied, and {@code
 * drop-message} deletes the next message. Neither calls the settler, so correct the money in flight
 * with a command of your own. {@code waiting} lists the open transfers of a pair before that.
 *
 * @param <M> messages
 * @param <A> results that the receiver returns to the sender
 */
public final class Outbox<M, A> {
  // Replicas must decide alike, so no release can change these three bounds.
  private static final int MOST_PER_PAIR = 100;
  private static final int HEAVIEST_LETTER = 16 * 1024;
  private static final long HEAVIEST_OUTBOX = 32L * 1024 * 1024;

  private static final StepBound MOST_PER_PAGE =
      new StepBound("letters in a page of an outbox", 256, 2);
  private static final StepBound HEAVIEST_PAGE =
      new StepBound("bytes in a page of an outbox", 64 * 1024, 64);
  private static final Pair AFTER_ALL = new Pair("\uffff".repeat(HEAVIEST_LETTER), "");

  /**
   * A message with its addresses.
   *
   * @param from the key that has sent the message
   * @param to the key that receives the message
   * @param number its place among the messages of this pair, from 1
   * @param sentAt the log time of the command that has sent the message
   * @param body the message itself
   * @param <M> messages
   */
  public record Message<M>(String from, String to, long number, Instant sentAt, M body) {}

  /**
   * The numbers that a key has stored about another key. Each is 0 before the first message.
   *
   * @param sent the last message sent to the other key
   * @param settled the last message to the other key whose result has come back
   * @param received the last message received from the other key
   */
  public record Numbers(long sent, long settled, long received) {}

  /** The result of {@link #send}. Only {@link #QUEUED} has changed anything. */
  public enum Sent {
    /** The message will be received and settled. */
    QUEUED,
    /** The pair has 100 waiting messages, or the partition's waiting messages weigh 32 MiB. */
    FULL,
    /** The message weighs more than 16 KiB. */
    TOO_LARGE,
    /** The partition does not own the sender's key. */
    NOT_OWNED
  }

  /**
   * Applies a message at its target. It is bound by the rules of {@code StateMachine.apply}.
   *
   * @param <M> messages
   * @param <A> results
   */
  @FunctionalInterface
  public interface Receiver<M, A> {
    /**
     * Changes the state of the target's key, and may send further messages from that key.
     *
     * @param context of the command that delivers the message
     * @param message the message
     * @return a small result, which may be a refusal; it must fit into a log entry with the message
     */
    A receive(ApplyContext context, Message<M> message);
  }

  /**
   * Applies a result at the sender. It is bound by the rules of {@code StateMachine.apply}.
   *
   * @param <M> messages
   * @param <A> results
   */
  @FunctionalInterface
  public interface Settler<M, A> {
    /**
     * Changes the state of the sender's key, and may send further messages from that key.
     *
     * @param context of the command that brings the result
     * @param message the message, which no longer waits
     * @param result what the receiver has returned
     */
    void settle(ApplyContext context, Message<M> message, A result);
  }

  private final Codec<M> messages;
  private final Codec<A> results;
  private final Receiver<M, A> receiver;
  private final Settler<M, A> settler;

  private final FrozenMap<Pair, Long> lastSent = FrozenMap.create(Pair.ORDER);
  private final FrozenMap<Pair, List<Letter>> waiting = FrozenMap.create(Pair.ORDER);
  private final FrozenMap<Pair, Receipt> lastReceived = FrozenMap.create(Pair.ORDER);
  private long weight;

  private Outbox(
      Codec<M> messages, Codec<A> results, Receiver<M, A> receiver, Settler<M, A> settler) {
    this.messages = requireNonNull(messages, "messages");
    this.results = requireNonNull(results, "results");
    this.receiver = requireNonNull(receiver, "receiver");
    this.settler = requireNonNull(settler, "settler");
  }

  /**
   * Creates an empty outbox. Both codecs run inside {@code StateMachine.apply}. They must write the
   * same bytes for a value on every replica, and a codec that throws stops the replica.
   *
   * @param messages encodes the messages
   * @param results encodes the receiver's results
   * @param receiver applies a message at its target
   * @param settler applies the result at the sender
   * @param <M> messages
   * @param <A> results
   * @return the outbox of one instance of a state machine
   */
  public static <M, A> Outbox<M, A> of(
      Codec<M> messages, Codec<A> results, Receiver<M, A> receiver, Settler<M, A> settler) {
    return new Outbox<>(messages, results, receiver, settler);
  }

  /**
   * Stores a message for delivery. Call this while a command is applied, and change your own state
   * only if the message was queued. A message weighs its encoded bytes, two bytes for each
   * character of both keys, and 128 bytes more.
   *
   * @param context of the command
   * @param from the sender's key
   * @param to the target's key, which may be in any partition of the same application
   * @param message the message
   * @return whether the message was queued
   */
  public Sent send(ApplyContext context, String from, String to, M message) {
    if (!context.owns(from)) {
      return Sent.NOT_OWNED;
    }
    Pair pair = new Pair(from, to);
    long now = context.timestamp().toEpochMilli();
    byte[] body;
    try {
      body = CodecCalls.encode(messages, message, HEAVIEST_LETTER);
    } catch (ValueTooLargeException e) {
      return Sent.TOO_LARGE;
    }
    Letter letter = new Letter(pair, sentOf(pair) + 1, now, new Bytes(body));
    if (letter.weight() > HEAVIEST_LETTER) {
      return Sent.TOO_LARGE;
    }
    List<Letter> letters = lettersOf(pair);
    if (letters.size() >= MOST_PER_PAIR || weight + letter.weight() > HEAVIEST_OUTBOX) {
      return Sent.FULL;
    }
    lastSent.put(pair, letter.number());
    waiting.put(pair, Stream.concat(letters.stream(), Stream.of(letter)).toList());
    weight += letter.weight();
    return Sent.QUEUED;
  }

  /**
   * Applies a command of the relay, which may call the receiver or the settler. Late and repeated
   * commands change nothing.
   *
   * @param context of the command
   * @param packet the packet that the command carries
   * @return the packet that the command's result must carry
   */
  public OutboxPacket apply(ApplyContext context, OutboxPacket packet) {
    Step step = packet.step();
    if (step instanceof Deliver deliver) {
      return OutboxPacket.of(deliver(context, deliver.letter()));
    } else if (step instanceof Audit audit) {
      return answer(new OutboxAudit(this).apply(context, audit.packet()));
    }
    return OutboxPacket.of(
        step instanceof Settle settle ? settle(context, settle.receipt()) : new Ignored());
  }

  private static OutboxPacket answer(List<org.raftactors.internal.core.post.Letter> letters) {
    return OutboxPacket.of(new Audit(new Packet(Packet.Kind.ANSWER, letters)));
  }

  /** One receipt is enough, because the sender offers a letter only after settling the previous. */
  private Step deliver(ApplyContext context, Letter letter) {
    Pair pair = letter.pair().reversed();
    Receipt last = lastReceived.get(pair);
    // The whole letter is compared, because a restored sender can use a number again.
    if (last != null && last.letter().equals(letter)) {
      return new Applied(last.result());
    }
    if (letter.number() != receivedOf(pair) + 1 || !context.owns(pair.key())) {
      return new Ignored();
    }
    A answer = receiver.receive(context, open(letter));
    Bytes result = new Bytes(CodecCalls.encode(results, answer, Integer.MAX_VALUE));
    lastReceived.put(pair, new Receipt(letter, result));
    return new Applied(result);
  }

  private Step settle(ApplyContext context, Receipt receipt) {
    Letter letter = receipt.letter();
    List<Letter> letters = lettersOf(letter.pair());
    if (letters.isEmpty() || !letters.get(0).equals(letter)) {
      return new Ignored();
    }
    if (letters.size() == 1) {
      waiting.remove(letter.pair());
    } else {
      waiting.put(letter.pair(), List.copyOf(letters.subList(1, letters.size())));
    }
    weight -= letter.weight();
    settler.settle(context, open(letter), receipt.result().decode(results));
    return new Applied(Bytes.NONE);
  }

  /**
   * Answers a query of the relay.
   *
   * @param packet the packet that the query carries
   * @return the packet that the query's result must carry
   * @throws IllegalArgumentException if the packet is not a query
   */
  public OutboxPacket query(OutboxPacket packet) {
    Step step = packet.step();
    if (step instanceof Audit audit) {
      return answer(new OutboxAudit(this).query(audit.packet()));
    }
    if (!(step instanceof Scan scan)) {
      throw new IllegalArgumentException(packet + " is not a query");
    }
    List<Letter> page = new ArrayList<>();
    long pageWeight = 0;
    for (List<Letter> letters :
        waiting.page(scan.first(), AFTER_ALL, MOST_PER_PAGE.get() + 1).values()) {
      if (page.size() == MOST_PER_PAGE.get() || pageWeight >= HEAVIEST_PAGE.get()) {
        return OutboxPacket.of(new Page(true, page));
      }
      page.add(letters.get(0));
      pageWeight += letters.get(0).weight();
    }
    return OutboxPacket.of(new Page(false, page));
  }

  /**
   * {@return the numbers that a key has stored about another key}
   *
   * @param key a key of this partition
   * @param other any key
   */
  public Numbers numbers(String key, String other) {
    Pair pair = new Pair(key, other);
    return new Numbers(sentOf(pair), sentOf(pair) - lettersOf(pair).size(), receivedOf(pair));
  }

  /**
   * {@return the messages of a pair that are not settled yet, oldest first}
   *
   * @param from a key of this partition
   * @param to any key
   */
  public List<Message<M>> waiting(String from, String to) {
    return lettersOf(new Pair(from, to)).stream().map(this::open).toList();
  }

  /**
   * Repairs the sender's side of a stalled pair. Call this while a command is applied, after {@link
   * #resetReceived} with the same number has been committed at the target.
   *
   * @param from a key of this partition
   * @param to the target's key
   * @param number counts as sent and settled; it must be greater than all numbers of both sides
   * @return the messages that waited, which are dropped without a call of the settler
   */
  public List<Message<M>> resetSent(String from, String to, long number) {
    List<Message<M>> dropped = waiting(from, to);
    Pair pair = new Pair(from, to);
    if (isStorable(pair)) {
      weight -= weightOf(lettersOf(pair));
      waiting.remove(pair);
      lastSent.put(pair, number);
    }
    return dropped;
  }

  /**
   * Repairs the target's side of a stalled pair. Call this while a command is applied. The target
   * then ignores every message up to the number.
   *
   * @param to a key of this partition
   * @param from the sender's key
   * @param number counts as received; it must be greater than all numbers of both sides
   */
  public void resetReceived(String to, String from, long number) {
    resetReceived(new Letter(new Pair(from, to), number, Long.MIN_VALUE, Bytes.NONE));
  }

  /** The letter must equal no real letter, which would be settled with an empty result. */
  void resetReceived(Letter unmatched) {
    Pair pair = unmatched.pair();
    if (isStorable(pair)) {
      lastReceived.put(pair.reversed(), new Receipt(unmatched, Bytes.NONE));
    }
  }

  /** Drops the waiting letters up to a number, without a call of the settler. */
  void dropThrough(Pair pair, long number) {
    List<Letter> kept = lettersOf(pair).stream().filter(each -> each.number() > number).toList();
    weight += weightOf(kept) - weightOf(lettersOf(pair));
    if (kept.isEmpty()) {
      waiting.remove(pair);
    } else {
      waiting.put(pair, kept);
    }
  }

  /** Lists the pairs in which a key of this partition is the sender, or else the target. */
  Set<Pair> pairsFrom(Pair first, boolean received, int limit) {
    return (received ? lastReceived : lastSent).page(first, AFTER_ALL, limit).keySet();
  }

  @Nullable Receipt receiptOf(Pair pair) {
    return lastReceived.get(pair);
  }

  /** Keys that are too long for any message have nothing to repair, and would break snapshots. */
  private static boolean isStorable(Pair pair) {
    return new Letter(pair, 0, 0, Bytes.NONE).weight() <= HEAVIEST_LETTER;
  }

  /** {@return a view to join with the rest of the state by {@link SnapshotView#andThen}} */
  public SnapshotView snapshot() {
    return SnapshotView.of(new byte[] {OutboxFormat.VERSION})
        .andThen(lastSent.snapshot(OutboxFormat.PAIR, OutboxFormat.NUMBER))
        .andThen(waiting.snapshot(OutboxFormat.PAIR, OutboxFormat.LETTERS))
        .andThen(lastReceived.snapshot(OutboxFormat.PAIR, OutboxFormat.RECEIPT));
  }

  /**
   * Reads what a view from {@link #snapshot} has written into this empty outbox. It reads no byte
   * beyond that, so the same stream can continue with other state.
   *
   * @param in usually {@code SnapshotReader.state()}; it is not closed
   * @throws IOException if the stream fails, ends early or has another format
   */
  public void restore(InputStream in) throws IOException {
    OutboxFormat.readVersion(new DataInputStream(in));
    lastSent.restore(in, OutboxFormat.PAIR, OutboxFormat.NUMBER);
    waiting.restore(in, OutboxFormat.PAIR, OutboxFormat.LETTERS);
    lastReceived.restore(in, OutboxFormat.PAIR, OutboxFormat.RECEIPT);
    weigh();
  }

  /**
   * Moves the messages and numbers of a range of keys, as {@code StateMachine.split} requires.
   *
   * @param child the outbox of the new instance
   * @param moving the keys to give away
   */
  public void split(Outbox<M, A> child, KeyRange moving) {
    lastSent.moveTo(child.lastSent, pair -> moving.contains(pair.key()));
    waiting.moveTo(child.waiting, pair -> moving.contains(pair.key()));
    lastReceived.moveTo(child.lastReceived, pair -> moving.contains(pair.key()));
    weigh();
    child.weigh();
  }

  /**
   * Takes over all messages and numbers of another partition, as {@code StateMachine.merge}
   * requires. No message is dropped, even if the outbox is more than full afterwards.
   *
   * @param other the outbox of the other instance
   */
  public void merge(Outbox<M, A> other) {
    other.lastSent.forEach(lastSent::put);
    other.waiting.forEach(waiting::put);
    other.lastReceived.forEach(lastReceived::put);
    weigh();
  }

  private void weigh() {
    weight = 0;
    waiting.forEach((pair, letters) -> weight += weightOf(letters));
  }

  private static long weightOf(List<Letter> letters) {
    return letters.stream().mapToLong(Letter::weight).sum();
  }

  private Message<M> open(Letter letter) {
    return new Message<>(
        letter.pair().key(),
        letter.pair().other(),
        letter.number(),
        Instant.ofEpochMilli(letter.sentAt()),
        letter.body().decode(messages));
  }

  List<Letter> lettersOf(Pair pair) {
    return requireNonNullElse(waiting.get(pair), List.of());
  }

  private long sentOf(Pair pair) {
    return requireNonNullElse(lastSent.get(pair), 0L);
  }

  private long receivedOf(Pair pair) {
    Receipt last = lastReceived.get(pair);
    return last == null ? 0 : last.letter().number();
  }
}

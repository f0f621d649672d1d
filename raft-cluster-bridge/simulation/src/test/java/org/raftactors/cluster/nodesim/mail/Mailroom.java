package org.raftactors.cluster.nodesim.mail;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.raftactors.ApplyContext;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.PlainCodecs;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.StateMachineFactory;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.work.Outbox;
import org.raftactors.cluster.work.OutboxPacket;
import org.raftactors.cluster.work.OutboxRelay;

/**
 * Adds an {@link Outbox} and mailboxes to a state machine on the heap. The mailboxes have keys of
 * their own, which the other judges do not see. Each mailbox keeps a journal with the lines {@code
 * sent TO ID}, {@code received FROM ID} and {@code settled TO ID RESULT}. The result of a message
 * is its place in the journal of its target.
 *
 * <p>The command {@code FROM TO ID} sends a message. As a command or a query, the bare key of a
 * mailbox returns the number of its waiting messages.
 */
public final class Mailroom implements StateMachine<String, String, String> {

  public static final List<String> MAILBOXES =
      IntStream.range(0, 8).mapToObj(i -> "@" + i).toList();

  /** Ends the id of a message that its target answers with a message of its own. */
  public static final String ASKS = "?";

  private static final String PACKET = "@ ";

  public static final OutboxRelay<String, String, String> RELAY =
      OutboxRelay.of(Mailroom::text, Mailroom::text, Mailroom::packet);

  private record Part(long index, long term, InputStream state) implements SnapshotReader {}

  private final StateMachine<String, String, String> others;
  private final Ledger.Observer observer;
  private final Map<String, List<String>> journals = new TreeMap<>();
  private final Outbox<String, String> outbox =
      Outbox.of(PlainCodecs.TEXT, PlainCodecs.TEXT, this::receive, this::settle);

  private Mailroom(StateMachine<String, String, String> others, Ledger.Observer observer) {
    this.others = others;
    this.observer = observer;
  }

  /** Returns a factory that puts a mailroom around each state machine of another factory. */
  public static StateMachineFactory<String, String, String> around(
      StateMachineFactory<String, String, String> others, Ledger.Observer observer) {
    return new StateMachineFactory<>() {
      @Override
      public Mailroom create(PartitionId partition) {
        return new Mailroom(others.create(partition), observer);
      }

      @Override
      public Optional<StateMachine<String, String, String>> createTemporary(PartitionId source) {
        return others.createTemporary(source).map(made -> new Mailroom(made, observer));
      }

      @Override
      public void discard(PartitionId partition) {
        others.discard(partition);
      }
    };
  }

  /** Tells whether a command or a query is for the mailroom. */
  public static boolean has(String request) {
    return request.startsWith("@");
  }

  private static String text(OutboxPacket packet) {
    return PACKET + Base64.getEncoder().encodeToString(packet.bytes());
  }

  private static OutboxPacket packet(String text) {
    return new OutboxPacket(Base64.getDecoder().decode(text.substring(PACKET.length())));
  }

  @Override
  public String apply(ApplyContext context, String command) {
    if (!has(command)) {
      return others.apply(context, command);
    } else if (command.startsWith(PACKET)) {
      return text(outbox.apply(context, packet(command)));
    }
    String[] words = command.split(" ", -1);
    return words.length == 1 ? query(command) : send(context, words[0], words[1], words[2]).name();
  }

  private Outbox.Sent send(ApplyContext context, String from, String to, String id) {
    Outbox.Sent sent = outbox.send(context, from, to, id);
    if (sent == Outbox.Sent.QUEUED) {
      note(from, "sent " + to + " " + id);
    }
    return sent;
  }

  private String receive(ApplyContext context, Outbox.Message<String> message) {
    note(message.to(), "received " + message.from() + " " + message.body());
    int place = journals.get(message.to()).size();
    if (message.body().endsWith(ASKS)) {
      // A restored target can get a message again, and its second answer is another message.
      String id = message.body() + context.timestamp().toEpochMilli();
      var unused = send(context, message.to(), message.from(), id);
    }
    return String.valueOf(place);
  }

  private void settle(ApplyContext context, Outbox.Message<String> message, String result) {
    note(message.from(), "settled " + message.to() + " " + message.body() + " " + result);
  }

  private void note(String mailbox, String line) {
    List<String> journal = journals.computeIfAbsent(mailbox, any -> new ArrayList<>());
    journal.add(line);
    observer.mailed(mailbox, journal);
  }

  @Override
  public String query(String query) {
    if (!has(query)) {
      return others.query(query);
    }
    return query.startsWith(PACKET)
        ? text(outbox.query(packet(query)))
        : String.valueOf(MAILBOXES.stream().mapToInt(to -> outbox.waiting(query, to).size()).sum());
  }

  /** The other state comes first, so that the judges can read it as if it were alone. */
  @Override
  public SnapshotView snapshot() {
    SnapshotView first = others.snapshot();
    SnapshotView messages = outbox.snapshot();
    List<String> texts =
        MAILBOXES.stream()
            .map(mailbox -> String.join("\n", journals.getOrDefault(mailbox, List.of())))
            .toList();
    return new SnapshotView() {
      @Override
      public void writeTo(OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        first.writeTo(data);
        int length = data.size();
        messages.writeTo(data);
        for (String text : texts) {
          data.writeUTF(text);
        }
        data.writeInt(length);
      }

      @Override
      public void close() {
        first.andThen(messages).close();
      }
    };
  }

  @Override
  public void restore(SnapshotReader in) throws IOException {
    byte[] all = in.state().readAllBytes();
    int length = ByteBuffer.wrap(all).getInt(all.length - Integer.BYTES);
    others.restore(new Part(in.index(), in.term(), new ByteArrayInputStream(all, 0, length)));
    var data = new DataInputStream(new ByteArrayInputStream(all, length, all.length - length));
    outbox.restore(data);
    for (String mailbox : MAILBOXES) {
      journals.put(mailbox, new ArrayList<>(data.readUTF().lines().toList()));
    }
    journals.values().removeIf(List::isEmpty);
  }

  @Override
  public boolean isDivisible() {
    return true;
  }

  @Override
  public Mailroom split(KeyRange moving) {
    Mailroom child = new Mailroom(others.split(moving), observer);
    outbox.split(child.outbox, moving);
    child.journals.putAll(journals);
    child.journals.keySet().removeIf(mailbox -> !moving.contains(mailbox));
    journals.keySet().removeAll(child.journals.keySet());
    return child;
  }

  @Override
  public void merge(StateMachine<String, String, String> other) {
    Mailroom source = (Mailroom) other;
    others.merge(source.others);
    outbox.merge(source.outbox);
    journals.putAll(source.journals);
  }
}

package org.raftactors.examples.journal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/** Writes the accounts' messages without compression, so an event is as large as was asked for. */
public final class AccountSerializer extends SerializerWithStringManifest {

  private final ExtendedActorSystem system;

  /**
   * Called by Pekko.
   *
   * @param system the actor system
   */
  public AccountSerializer(ExtendedActorSystem system) {
    this.system = system;
  }

  @Override
  public int identifier() {
    return 7_431_001;
  }

  @Override
  public String manifest(Object message) {
    return message.getClass().getSimpleName();
  }

  @Override
  public byte[] toBinary(Object message) {
    if (message instanceof History history) {
      return ByteBuffer.allocate(16).putLong(history.events()).putLong(history.hash()).array();
    } else if (message instanceof Account.Booked event) {
      return ByteBuffer.allocate(17 + event.filling().length)
          .putLong(event.token())
          .putLong(event.hash())
          .put((byte) (event.deletes() ? 1 : 0))
          .put(event.filling())
          .array();
    }
    Account.Append append = (Account.Append) message;
    byte[] replyTo = resolver().toSerializationFormat(append.replyTo()).getBytes(UTF_8);
    return ByteBuffer.allocate(25 + replyTo.length)
        .putLong(append.after())
        .putLong(append.token())
        .putInt(append.count())
        .putInt(append.bytes())
        .put((byte) (append.deletes() ? 1 : 0))
        .put(replyTo)
        .array();
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return switch (manifest) {
      case "History" -> new History(in.getLong(), in.getLong());
      case "Booked" -> new Account.Booked(in.getLong(), in.getLong(), in.get() == 1, rest(in));
      default ->
          new Account.Append(
              in.getLong(),
              in.getLong(),
              in.getInt(),
              in.getInt(),
              in.get() == 1,
              resolver().resolveActorRef(new String(rest(in), UTF_8)));
    };
  }

  private static byte[] rest(ByteBuffer in) {
    byte[] rest = new byte[in.remaining()];
    in.get(rest);
    return rest;
  }

  private ActorRefResolver resolver() {
    return ActorRefResolver.get(Adapter.toTyped(system));
  }
}

package org.raftactors.examples.shop.bench;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityContext;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;
import org.jspecify.annotations.Nullable;

/**
 * An entity that stores events of 256 bytes, and counts them. The bytes are random, so that no
 * journal can compress them. An entity with the id {@code GROUP/N} tags its events with the group.
 */
final class Recorder extends EventSourcedBehavior<Recorder.Command, byte[], Long> {

  static final EntityTypeKey<Command> TYPE = EntityTypeKey.create(Command.class, "Recorder");

  private static final int EVENT_BYTES = 256;

  /** A request to an entity. */
  public sealed interface Command {}

  /** Stores events that begin with the sender's time, and is answered with the count of events. */
  public record Write(int events, long sentAt, ActorRef<Long> replyTo) implements Command {}

  /** Asks how many events this instance of the entity has replayed. */
  public record Replayed(ActorRef<Long> replyTo) implements Command {}

  /** Passivates the entity, and is answered with the count of events when it has stopped. */
  public record Unload(ActorRef<Long> replyTo) implements Command {}

  private final Set<String> tags;
  private final Runnable passivation;
  private long replayed;
  private @Nullable ActorRef<Long> waitsForStop;

  private Recorder(String id, Runnable passivation) {
    super(PersistenceId.of(TYPE.name(), id));
    this.tags = Set.of(id.substring(0, id.indexOf('/')));
    this.passivation = passivation;
  }

  static Behavior<Command> create(EntityContext<Command> entity) {
    return Behaviors.setup(
        context ->
            new Recorder(
                entity.getEntityId(),
                () -> entity.getShard().tell(new ClusterSharding.Passivate<>(context.getSelf()))));
  }

  /** Gives the time that the event's command has carried. */
  static long sentAt(byte[] event) {
    return ByteBuffer.wrap(event).getLong();
  }

  @Override
  public Long emptyState() {
    return 0L;
  }

  @Override
  public CommandHandler<Command, byte[], Long> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(Write.class, this::write)
        .onCommand(Replayed.class, ask -> Effect().reply(ask.replyTo(), replayed))
        .onCommand(Unload.class, this::unload)
        .build();
  }

  private Effect<byte[], Long> write(Write write) {
    List<byte[]> events = new ArrayList<>();
    for (int i = 0; i < write.events(); i++) {
      byte[] event = new byte[EVENT_BYTES];
      ThreadLocalRandom.current().nextBytes(event);
      events.add(ByteBuffer.wrap(event).putLong(write.sentAt()).array());
    }
    return Effect().persist(events).thenReply(write.replyTo(), count -> count);
  }

  private Effect<byte[], Long> unload(Unload unload) {
    waitsForStop = unload.replyTo();
    passivation.run();
    return Effect().none();
  }

  @Override
  public EventHandler<Long, byte[]> eventHandler() {
    return (count, event) -> count + 1;
  }

  @Override
  public SignalHandler<Long> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), count -> replayed = count)
        .onSignal(PostStop.instance(), this::onStop)
        .build();
  }

  private void onStop(Long count) {
    if (waitsForStop != null) {
      waitsForStop.tell(count);
    }
  }

  @Override
  public Set<String> tagsFor(byte[] event) {
    return tags;
  }
}

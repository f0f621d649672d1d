package org.raftactors.journal.testing;

import static org.raftactors.journal.testing.JournalNodes.await;

import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.apache.pekko.persistence.typed.state.internal.Delete;
import org.apache.pekko.persistence.typed.state.javadsl.DurableStateBehavior;

/** Typed entities on the default plugins, whose state is a text to which commands append. */
public final class TypedEntities {

  /** The command that deletes a durable state. */
  public static final String DELETE = "delete";

  private static final AtomicInteger NAMES = new AtomicInteger();

  /** Appends a text, or only asks for the state if the text is empty. */
  public record Add(String text, ActorRef<String> replyTo) {}

  private TypedEntities() {}

  /** Starts an entity that saves a snapshot after every third event, and deletes older events. */
  public static ActorRef<Add> eventSourced(ActorSystem<?> system, String id) {
    return spawn(system, new EventSourced(id));
  }

  /** Starts an entity with durable state, which has the tag "texts". */
  public static ActorRef<Add> durable(ActorSystem<?> system, String id) {
    return spawn(system, new Durable(id));
  }

  /** Sends a command, and waits for the state afterwards. */
  public static String add(ActorSystem<?> system, ActorRef<Add> entity, String text) {
    return await(
        AskPattern.<Add, String>ask(
            entity, to -> new Add(text, to), JournalNodes.PATIENCE, system.scheduler()));
  }

  private static ActorRef<Add> spawn(ActorSystem<?> system, Behavior<Add> behavior) {
    return system.systemActorOf(behavior, "typed" + NAMES.incrementAndGet(), Props.empty());
  }

  private static final class EventSourced extends EventSourcedBehavior<Add, String, String> {
    EventSourced(String id) {
      super(PersistenceId.ofUniqueId(id));
    }

    @Override
    public String emptyState() {
      return "";
    }

    @Override
    public CommandHandler<Add, String, String> commandHandler() {
      return (state, add) ->
          (add.text.isEmpty() ? Effect().none() : Effect().persist(add.text))
              .thenReply(add.replyTo, after -> after);
    }

    @Override
    public EventHandler<String, String> eventHandler() {
      return String::concat;
    }

    @Override
    public RetentionCriteria retentionCriteria() {
      return RetentionCriteria.snapshotEvery(3, 1).withDeleteEventsOnSnapshot();
    }
  }

  private static final class Durable extends DurableStateBehavior<Add, String> {
    Durable(String id) {
      super(PersistenceId.ofUniqueId(id));
    }

    @Override
    public String emptyState() {
      return "";
    }

    @Override
    public String tag() {
      return "texts";
    }

    @Override
    public org.apache.pekko.persistence.typed.state.javadsl.CommandHandler<Add, String>
        commandHandler() {
      return (state, add) ->
          (switch (add.text) {
                case "" -> Effect().none();
                case DELETE -> new Delete<String>(); // Only the API for Scala has this effect.
                default -> Effect().persist(state + add.text);
              })
              .thenReply(add.replyTo, after -> after);
    }
  }
}

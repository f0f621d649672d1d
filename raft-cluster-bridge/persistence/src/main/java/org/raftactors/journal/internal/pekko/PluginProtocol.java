package org.raftactors.journal.internal.pekko;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.DeleteMessagesFailure;
import org.apache.pekko.persistence.DeleteSnapshotFailure;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.PersistentEnvelope;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotProtocol;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.jspecify.annotations.Nullable;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.OptionConverters;

/** Makes and reads the messages between persistent actors and the actors of Pekko's plugins. */
public final class PluginProtocol {

  private PluginProtocol() {}

  /** Gives the actor of a journal, which is started if necessary. */
  public static ActorRef journal(ActorSystem system, String pluginId) {
    return Persistence.get(system).journalFor(pluginId, ConfigFactory.empty());
  }

  /** Gives the actor of a snapshot store, which is started if necessary. */
  public static ActorRef snapshotStore(ActorSystem system, String pluginId) {
    return Persistence.get(system).snapshotStoreFor(pluginId, ConfigFactory.empty());
  }

  /** Asks a journal for events. It answers with each event, and then with the highest number. */
  public static Object replay(String id, long from, long to, long limit, ActorRef replyTo) {
    return new JournalProtocol.ReplayMessages(from, to, limit, id, replyTo);
  }

  /** Gives the event, if the answer is one of a replay. */
  public static Optional<PersistentRepr> replayedIn(Object answer) {
    return answer instanceof JournalProtocol.ReplayedMessage event
        ? Optional.of(event.persistent())
        : Optional.empty();
  }

  /** Gives the highest number from the last answer of a successful replay. */
  public static long highestIn(Object answer) {
    return ((JournalProtocol.RecoverySuccess) answer).highestSequenceNr();
  }

  /** Asks a journal to store events atomically. It answers for each event. */
  public static Object write(List<PersistentRepr> events, ActorRef replyTo) {
    PersistentEnvelope write = AtomicWrite.apply(CollectionConverters.asScala(events).toList());
    var batch = CollectionConverters.asScala(List.of(write)).toList();
    return new JournalProtocol.WriteMessages(batch, replyTo, 0);
  }

  /** Tells whether the answer says that the event with this number is stored. */
  public static boolean isWritten(Object answer, long number) {
    return answer instanceof JournalProtocol.WriteMessageSuccess success
        && success.persistent().sequenceNr() == number;
  }

  /** Asks a journal to delete events. */
  public static Object deleteEvents(String id, long to, ActorRef replyTo) {
    return new JournalProtocol.DeleteMessagesTo(id, to, replyTo);
  }

  /** Asks a snapshot store for the newest snapshot. */
  public static Object loadSnapshot(String id) {
    return new SnapshotProtocol.LoadSnapshot(
        id, SnapshotSelectionCriteria.latest(), Long.MAX_VALUE);
  }

  /** Gives the snapshot from the answer to a successful {@link #loadSnapshot}. */
  public static Optional<SelectedSnapshot> snapshotIn(Object answer) {
    return OptionConverters.toJava(((SnapshotProtocol.LoadSnapshotResult) answer).snapshot());
  }

  /** Asks a snapshot store to store a snapshot. */
  public static Object saveSnapshot(SelectedSnapshot snapshot) {
    return new SnapshotProtocol.SaveSnapshot(snapshot.metadata(), snapshot.snapshot());
  }

  /** Asks a snapshot store to delete a snapshot. */
  public static Object deleteSnapshot(SnapshotMetadata snapshot) {
    return new SnapshotProtocol.DeleteSnapshot(snapshot);
  }

  /** Gives the cause, if the answer reports a failure. */
  public static @Nullable Throwable failureIn(Object answer) {
    if (answer instanceof JournalProtocol.ReplayMessagesFailure failure) {
      return failure.cause();
    } else if (answer instanceof JournalProtocol.WriteMessagesFailed failure) {
      return failure.cause();
    } else if (answer instanceof JournalProtocol.WriteMessageRejected failure) {
      return failure.cause();
    } else if (answer instanceof DeleteMessagesFailure failure) {
      return failure.cause();
    } else if (answer instanceof SnapshotProtocol.LoadSnapshotFailed failure) {
      return failure.cause();
    } else if (answer instanceof SaveSnapshotFailure failure) {
      return failure.cause();
    }
    return answer instanceof DeleteSnapshotFailure failure ? failure.cause() : null;
  }
}

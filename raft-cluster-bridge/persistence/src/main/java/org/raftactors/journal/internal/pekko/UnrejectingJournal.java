package org.raftactors.journal.internal.pekko;

import java.util.List;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentEnvelope;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;
import scala.util.control.NonFatal;

/** A journal that gets every batch, including those that Pekko would reject or answer itself. */
public abstract class UnrejectingJournal extends AsyncWriteJournal {

  /** Stands for a batch without events. */
  protected static final AtomicWrite NO_EVENTS =
      AtomicWrite.apply(PersistentRepr.apply("", 0, "", "", false, null, ""));

  /** Gives the payload of the one event that replaces a batch whose event adapter has thrown. */
  protected abstract Object notAdapted(Throwable cause);

  // Pekko would turn what an event adapter throws into a rejection. It would also answer a batch
  // that has only deferred calls at once, even before the actor's earlier batch.
  @Override
  public Seq<AtomicWrite> preparePersistentBatch(Seq<PersistentEnvelope> batch) {
    try {
      Seq<AtomicWrite> writes = super.preparePersistentBatch(batch);
      return writes.isEmpty() ? only(NO_EVENTS) : writes;
    } catch (Throwable e) {
      if (!NonFatal.apply(e)) {
        throw e;
      }
      AtomicWrite first = (AtomicWrite) batch.find(AtomicWrite.class::isInstance).get();
      var marker = first.payload().head().withPayload(notAdapted(e));
      return only(AtomicWrite.apply(marker));
    }
  }

  private static Seq<AtomicWrite> only(AtomicWrite write) {
    return CollectionConverters.asScala(List.of(write)).toList();
  }
}

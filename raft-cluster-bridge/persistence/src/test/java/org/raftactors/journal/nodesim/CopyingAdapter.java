package org.raftactors.journal.nodesim;

import java.util.Map;
import java.util.stream.IntStream;
import org.apache.pekko.persistence.journal.EventAdapter;
import org.apache.pekko.persistence.journal.EventSeq;
import org.raftactors.journal.RaftPersistence;

/**
 * The event adapter of the runs, which is bound to integers. It tags an integer, and reads it as so
 * many events. It throws for a negative integer in a write, and for {@link #UNREADABLE} in a read.
 */
public final class CopyingAdapter implements EventAdapter {

  static final String TAG = "copied";
  static final int UNREADABLE = 99;

  public CopyingAdapter() {}

  static void addTo(Map<String, Object> settings) {
    String journal = RaftPersistence.JOURNAL;
    settings.put(journal + ".event-adapters.copying", CopyingAdapter.class.getName());
    settings.put(journal + ".event-adapter-bindings.\"java.lang.Integer\"", "copying");
  }

  @Override
  public String manifest(Object event) {
    return "copy";
  }

  @Override
  public Object toJournal(Object event) {
    if ((Integer) event < 0) {
      throw new IllegalArgumentException("the adapter refuses " + event);
    }
    return Calls.tagged(event, TAG);
  }

  @Override
  public EventSeq fromJournal(Object event, String manifest) {
    int count = (Integer) event;
    if (count == UNREADABLE) {
      throw new IllegalArgumentException("the adapter cannot read " + event);
    }
    return EventSeq.create(
        IntStream.rangeClosed(1, count).mapToObj(it -> manifest + it + "/" + count).toArray());
  }
}

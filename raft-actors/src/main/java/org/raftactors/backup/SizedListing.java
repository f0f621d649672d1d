package org.raftactors.backup;

import java.io.IOException;
import java.util.function.ObjLongConsumer;
import org.apache.pekko.annotation.InternalApi;

/** A {@link BackupStore} that can list a range of its objects cheaply, and with their sizes. */
@InternalApi
public interface SizedListing {

  /** Lists the objects whose names have a prefix, and sort after a text that may be empty. */
  void forEachSize(String prefix, String after, ObjLongConsumer<String> action) throws IOException;
}

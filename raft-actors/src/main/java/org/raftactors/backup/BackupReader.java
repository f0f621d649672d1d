package org.raftactors.backup;

import java.io.IOException;
import java.nio.file.Path;
import org.apache.pekko.annotation.InternalApi;

/** Checks the file of a backup, and perhaps uses it. */
@InternalApi
public interface BackupReader {

  BackupContents read(Path file) throws IOException;
}

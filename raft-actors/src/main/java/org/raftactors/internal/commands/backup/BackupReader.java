package org.raftactors.internal.commands.backup;

import java.io.IOException;
import java.nio.file.Path;
import org.raftactors.backup.BackupContents;

/** Checks the file of a backup, and perhaps uses it. */
public interface BackupReader {

  BackupContents read(Path file) throws IOException;
}

package org.raftactors.cluster;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.nio.file.Path;
import org.raftactors.security.TestCa;

/** Keeps the files of a {@link TestCa} for the processes of one test. */
public final class Certificates {

  private final Path directory;
  private final TestCa ca = assertDoesNotThrow(TestCa::validNow);

  public Certificates(Path directory) {
    this.directory = directory;
  }

  /** Issues a certificate for a node id, and returns the settings that name the files. */
  public String issue(String id) {
    return assertDoesNotThrow(() -> ca.settingsFor(directory, id));
  }
}

package org.raftactors.persistence.rocksdb.internal.files;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rocksdb.RocksDB;

/**
 * A version of RocksDB. The application's build chooses the version that runs, and another library,
 * such as Kafka Streams, may bring a version of its own.
 */
public record RocksDbVersion(int major, int minor, int patch) {

  /** The version in the poms and in the BOM. */
  public static final RocksDbVersion BUILT_WITH = new RocksDbVersion(11, 14, 0);

  /** The first version that notices a vanished log file ({@code track_and_verify_wals}). */
  public static final RocksDbVersion LOWEST_FOR_LOGS = new RocksDbVersion(9, 11, 0);

  /** The first version that has all methods which a state store calls. */
  public static final RocksDbVersion LOWEST_FOR_STATE = new RocksDbVersion(9, 0, 0);

  /** The first version whose Java API can abort a running compaction. */
  public static final RocksDbVersion ABORTS_COMPACTIONS = new RocksDbVersion(11, 0, 0);

  private static final Pattern FORM = Pattern.compile("([0-9]{1,4})\\.([0-9]{1,4})\\.([0-9]{1,4})");

  /** Gives the version of the native library. */
  public static RocksDbVersion running() {
    RocksDB.loadLibrary();
    try {
      RocksDB.Version found = RocksDB.rocksdbVersion();
      return new RocksDbVersion(found.getMajor(), found.getMinor(), found.getPatch());
    } catch (LinkageError tooOldToTell) {
      return new RocksDbVersion(0, 0, 0);
    }
  }

  static Optional<RocksDbVersion> parse(String text) {
    Matcher parts = FORM.matcher(text.strip());
    return parts.matches()
        ? Optional.of(
            new RocksDbVersion(
                Integer.parseInt(parts.group(1)),
                Integer.parseInt(parts.group(2)),
                Integer.parseInt(parts.group(3))))
        : Optional.empty();
  }

  /** Ignores the patch number, because a patch changes neither formats nor methods. */
  public boolean isBefore(RocksDbVersion other) {
    return major != other.major ? major < other.major : minor < other.minor;
  }

  /** Gives the refusal of this version if it is before the lowest version that works. */
  public Optional<String> tooOldFor(RocksDbVersion lowest) {
    return isBefore(lowest)
        ? Optional.of(
            "Raft Actors needs RocksDB %s or later, but this application has RocksDB %s. %s"
                .formatted(lowest, this, BUILT_WITH.remedy()))
        : Optional.empty();
  }

  /** Describes a class or method that this version lacks. */
  public String lacks(LinkageError cause) {
    return "This application has RocksDB %s, which may lack a part that Raft Actors calls (%s). %s"
        .formatted(this, cause, BUILT_WITH.remedy());
  }

  /** Says how an application gets this version. The sentence has no full stop. */
  public String remedy() {
    return "Use RocksDB %s: %s org.rocksdb:rocksdbjni:%s as a direct dependency, so that no other library chooses the version"
        .formatted(
            this,
            equals(BUILT_WITH) ? "import the BOM raft-actors-bom, or declare" : "declare",
            this);
  }

  @Override
  public String toString() {
    return major == 0 ? "older than 7" : major + "." + minor + "." + patch;
  }
}

package org.raftactors.internal.offline.inspect;

import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import org.raftactors.PartitionId;

/**
 * Something that a check of stored data has found.
 *
 * @param isDamage true if data is lost or unreadable; false for a remark
 * @param file the file, or the directory if no single file is known
 * @param partition the partition, if it concerns one
 * @param index the first log index that it concerns, if that is known
 * @param detail description for people
 */
public record Finding(
    boolean isDamage,
    Path file,
    Optional<PartitionId> partition,
    OptionalLong index,
    String detail) {

  /**
   * Makes a finding of damage.
   *
   * @param file the file or directory
   * @param detail description for people
   * @return a finding without partition and index
   */
  public static Finding damage(Path file, String detail) {
    return new Finding(true, file, Optional.empty(), OptionalLong.empty(), detail);
  }

  /**
   * Makes a remark.
   *
   * @param file the file or directory
   * @param detail description for people
   * @return a finding without partition and index
   */
  public static Finding remark(Path file, String detail) {
    return new Finding(false, file, Optional.empty(), OptionalLong.empty(), detail);
  }

  /**
   * Names the partition.
   *
   * @param id the partition
   * @return the same finding with it
   */
  public Finding in(PartitionId id) {
    return new Finding(isDamage, file, Optional.of(id), index, detail);
  }

  public Finding at(long logIndex) {
    return new Finding(isDamage, file, partition, OptionalLong.of(logIndex), detail);
  }

  /** {@return file, partition, index and detail in one line} */
  @Override
  public String toString() {
    return file
        + partition.map(id -> ", partition " + id.value()).orElse("")
        + (index.isPresent() ? ", index " + index.getAsLong() : "")
        + ": "
        + detail;
  }
}

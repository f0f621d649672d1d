package org.raftactors.internal.commands.backup;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a backup in an archive: {@code TIME_CLUSTER_ID-UPLOAD.backup}. Sorts from old to new.
 *
 * @param time at which the backup began; later if a clock was wrong, so that it follows all that
 *     the archive held then
 * @param clusterId the cluster that was backed up
 * @param shortId the first 16 digits of the backup's id
 * @param upload eight random digits, so that no two writers share an object
 */
public record BackupName(Instant time, String clusterId, String shortId, String upload)
    implements Comparable<BackupName> {

  private static final int ID_DIGITS = 16;
  private static final Pattern FORM =
      Pattern.compile(
          "([0-9]{8}T[0-9]{6}\\.[0-9]{3}Z)_([\\w.-]+)_([0-9a-f]{16})-([0-9a-f]{8})\\.backup");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  static BackupName of(BackupLabel label, Instant notBefore, UUID upload)
      throws BackupRefusedException {
    Instant time = label.createdAt().isBefore(notBefore) ? notBefore : label.createdAt();
    String name =
        new BackupName(
                time,
                label.clusterId(),
                label.id().substring(0, ID_DIGITS),
                upload.toString().substring(0, 8))
            .toString();
    return parse(name)
        .orElseThrow(
            () ->
                new BackupRefusedException(
                    "'"
                        + name
                        + "' cannot name a backup: a cluster id consists of letters, digits, '.',"
                        + " '-' and '_'"));
  }

  /**
   * Reads a name.
   *
   * @param name of an object or a file
   * @return empty if it is not that of a backup
   */
  public static Optional<BackupName> parse(String name) {
    Matcher parts = FORM.matcher(name);
    try {
      return parts.matches()
          ? Optional.of(
              new BackupName(
                  TIME.parse(parts.group(1), Instant::from),
                  parts.group(2),
                  parts.group(3),
                  parts.group(4)))
          : Optional.empty();
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  /**
   * Compares the name with the content.
   *
   * @param label of a backup
   * @return true if this is the name of that backup
   */
  public boolean fits(BackupLabel label) {
    return label.clusterId().equals(clusterId) && label.id().startsWith(shortId);
  }

  @Override
  public int compareTo(BackupName other) {
    return toString().compareTo(other.toString());
  }

  /** {@return the name of the object or file} */
  @Override
  public String toString() {
    return TIME.format(time) + "_" + clusterId + "_" + shortId + "-" + upload + ".backup";
  }
}

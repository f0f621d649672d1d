package org.raftactors.admin.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.admin.internal.commandline.BadArgumentException;
import org.raftactors.backup.BackupContents;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.internal.operations.archive.ArchiveWatch;
import org.raftactors.cluster.internal.operations.archive.LogArchive;
import org.raftactors.cluster.internal.operations.archive.Pointer;
import org.raftactors.cluster.internal.operations.archive.Verification;
import org.raftactors.cluster.internal.support.settings.ArchiveSettings;
import org.raftactors.internal.commands.backup.StoreProvider;
import org.raftactors.internal.commands.post.OfflineRows;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The commands {@code log-archive status}, {@code restore} and {@code check}. They read only the
 * store.
 */
@Command(name = "log-archive")
final class LogArchiveCommand {

  private static final String LATEST = "latest";

  private static final String NO_ARCHIVE =
      " has no log archive. Name the place in raft-actors.log-archive.directory of the nodes, which"
          + " gets its first object some seconds after the cluster has begun to serve. For a"
          + " periodic backup, use the command restore without log-archive";

  /** The options that name the archive. */
  static final class Source {
    @Option(names = "--from", paramLabel = "ARCHIVE")
    @Nullable BackupStore store;

    @Option(names = "--store", paramLabel = "CLASS")
    @Nullable String storeClass;

    @Option(names = "--cluster", paramLabel = "ID")
    @Nullable String cluster;
  }

  private interface Work {
    boolean with(SortedMap<String, LogArchive> archives) throws IOException;
  }

  private interface Replaying {
    boolean with(LogArchive archive, LogArchive.Means means) throws IOException;
  }

  private interface Writing {
    BackupContents to(Path file) throws IOException;
  }

  private final Map<Optional<String>, RaftApplication<?, ?, ?>> applications;
  private final TextOutput output;

  /** Takes the main application under an empty name, and the named applications. */
  LogArchiveCommand(
      Map<Optional<String>, RaftApplication<?, ?, ?>> applications, TextOutput output) {
    this.applications = applications;
    this.output = output;
  }

  @Command(name = "status")
  boolean status(@Mixin Source source, @Option(names = "--quick") boolean quick)
      throws IOException {
    return quick ? quickStatus(source) : read(source, this::status);
  }

  private boolean quickStatus(Source source) throws IOException {
    String cluster = source.cluster;
    if (cluster == null || !StoreProvider.isName(cluster)) {
      throw new BadArgumentException("--quick needs --cluster, with an id that status prints");
    }
    BackupStore store = open(source);
    try {
      Instant point = Pointer.newestPoint(store, cluster).orElse(Instant.EPOCH);
      if (Duration.between(point, Instant.now()).abs().compareTo(ArchiveWatch.BEHIND) > 0) {
        output.complain(
            "%s names no whole restore point of the cluster %s from the last five minutes. See explain, and status without --quick"
                .formatted(store, cluster));
        return false;
      }
      output.say("the newest restore point is " + point);
      return true;
    } finally {
      close(store);
    }
  }

  private boolean status(SortedMap<String, LogArchive> archives) throws IOException {
    Instant listedAt = Instant.now();
    boolean isCurrent = true;
    for (Map.Entry<String, LogArchive> each : archives.entrySet()) {
      List<LogArchive.Period> periods = each.getValue().periods();
      output.say("cluster " + each.getKey() + (periods.isEmpty() ? " has no restore point" : ""));
      Instant last = Instant.EPOCH;
      for (LogArchive.Period period : periods) {
        last = period.last();
        output.say(
            "  from %s to %s, %s restore point%s"
                .formatted(period.first(), last, period.points(), period.points() == 1 ? "" : "s"));
      }
      each.getValue().damage().forEach(output::complain);
      // A scratch cluster, or a cluster that has begun empty by mistake, must not hide a lost one.
      if (Duration.between(last, listedAt).abs().compareTo(ArchiveWatch.BEHIND) > 0) {
        isCurrent = false;
        output.complain(
            "the last five minutes have no restore point of the cluster %s. If it runs, see explain. If it was replaced, name its successor with --cluster"
                .formatted(each.getKey()));
      }
    }
    return isCurrent;
  }

  @Command(name = "restore")
  boolean restore(
      @Mixin Source source,
      @Option(names = "--at", paramLabel = "INSTANT", required = true) String at,
      @Option(names = "--out", paramLabel = "FILE", required = true) BackupPlace place,
      @Option(names = "--uneven") boolean uneven,
      @Option(names = "--accept-other-writes") boolean acceptsOtherWrites,
      @Mixin WorkDirectory work)
      throws IOException {
    Optional<Instant> time =
        at.strip().equalsIgnoreCase(LATEST) ? Optional.empty() : Optional.of(instant(at));
    if (uneven && time.isPresent()) {
      throw new BadArgumentException(
          "--uneven goes beyond the last restore point, so it needs --at latest");
    }
    return replay(
        source,
        work,
        (archive, means) -> {
          Verification verification = new Verification(acceptsOtherWrites);
          BackupContents contents =
              write(
                  place,
                  means.scratch(),
                  file -> archive.restore(time, uneven, means, file, verification));
          output.print(contents);
          Instant point = contents.label().createdAt();
          output.say(
              uneven
                  ? "%s goes beyond the restore point %s. Its partitions end at different moments"
                      .formatted(place, point)
                  : "%s is a backup of the restore point %s".formatted(place, point));
          return true;
        });
  }

  private static BackupContents write(BackupPlace place, Path scratch, Writing writing)
      throws IOException {
    if (place instanceof BackupPlace.InFile local) {
      return writing.to(local.file());
    }
    Path file = scratch.resolve("point.backup");
    var unused = writing.to(file);
    try (InputStream in = Files.newInputStream(file)) {
      return place.write(in, scratch);
    }
  }

  /** Takes the forms of common programs, but no name of a zone that could mean several offsets. */
  static Instant instant(String text) {
    String iso =
        text.strip()
            .replaceFirst("\\s+(?=\\d\\d:)", "T")
            .replace(',', '.')
            .replaceFirst("(?i)\\s*(?:UTC|GMT)?([+-]\\d\\d):?(\\d\\d)(?: [a-z]{3,5})?$", "$1:$2")
            .replaceFirst("(?i)\\s*(UTC|GMT|Z)$", "Z")
            .replaceFirst("\\s+(?=[+-])", "");
    try {
      return ZonedDateTime.parse(iso).toInstant();
    } catch (DateTimeException e) {
      throw new BadArgumentException(
          "--at is '%s', but must be latest, or a time with its zone, such as 2026-03-01T14:05:00Z or 2026-03-01T15:05+01:00"
              .formatted(text));
    }
  }

  @Command(name = "check")
  boolean check(@Mixin Source source, @Mixin WorkDirectory work) throws IOException {
    return replay(source, work, this::check);
  }

  private boolean check(LogArchive archive, LogArchive.Means means) throws IOException {
    LogArchive.Comparison compared = archive.compare(means);
    compared.differences().forEach(output::complain);
    output.say(
        compared.replayed() == 0 && compared.differences().isEmpty()
            ? "no bases were compared, because no partition has two bases with all"
                + " entries between them yet"
            : "replayed %s partitions from their previous base, and compared the writes of %s: %s differ"
                .formatted(
                    compared.replayed(), compared.withWrites(), compared.differences().size()));
    long began = System.nanoTime();
    Verification verification = new Verification(false);
    Path file = means.scratch().resolve("check.backup");
    BackupContents contents = archive.restore(Optional.empty(), false, means, file, verification);
    int partitions = contents.parts().size();
    int damaged = archive.damage().size();
    boolean isSound = compared.differences().isEmpty() && damaged == 0;
    output.say(
        "%s the point %s, with %s bytes, in %s s. The writes of %s of its %s partitions were compared with the replicas. Older points were not tried"
            .formatted(
                isSound && verification.verified() == partitions
                    ? "restored and verified"
                    : "restored",
                contents.label().createdAt(),
                contents.label().sizeBytes(),
                Duration.ofNanos(System.nanoTime() - began).toSeconds(),
                verification.verified(),
                partitions));
    if (damaged > 0) {
      output.complain(
          damaged
              + " objects are damaged or lost. Copy them again, or delete them and run log-archive"
              + " point --new-bases");
    }
    return isSound;
  }

  private boolean replay(Source source, WorkDirectory directory, Replaying work)
      throws IOException {
    return read(
        source,
        archives -> {
          if (archives.size() > 1) {
            throw new BadArgumentException(
                "the store has the clusters %s, so name one with --cluster. log-archive status prints the periods of each"
                    .formatted(archives.keySet()));
          }
          Path scratch = Files.createTempDirectory(directory.path(), "log-archive-");
          var rows = ServiceLoader.load(OfflineRows.class).findFirst().map(it -> it.open(scratch));
          try {
            return work.with(
                archives.values().iterator().next(),
                new LogArchive.Means(
                    name -> Optional.ofNullable(applications.get(name)),
                    scratch,
                    rows.map(OfflineRows.Store::factory).orElse(null)));
          } finally {
            rows.ifPresent(store -> store.close().run());
            delete(scratch);
          }
        });
  }

  private static void delete(Path scratch) throws IOException {
    try (Stream<Path> files = Files.walk(scratch)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  private boolean read(Source source, Work work) throws IOException {
    BackupStore store = open(source);
    Interruption interruption = new Interruption();
    try (interruption) {
      SortedMap<String, LogArchive> archives =
          LogArchive.in(
              store,
              id -> source.cluster == null || source.cluster.equals(id),
              progress -> {
                interruption.check();
                output.complain(progress);
              });
      if (archives.isEmpty()) {
        var others = LogArchive.in(store, any -> true, output::complain).keySet();
        output.complain(
            others.isEmpty()
                ? store + NO_ARCHIVE
                : "--cluster is '%s', but must be the whole id of a cluster in %s: %s"
                    .formatted(source.cluster, store, others));
      }
      return !archives.isEmpty() && work.with(archives);
    } catch (IOException | RuntimeException e) {
      if (!interruption.hasCome()) {
        throw e;
      }
      output.complain("the command was interrupted");
      return false;
    } finally {
      close(store);
    }
  }

  private static BackupStore open(Source source) {
    if (source.store != null && source.storeClass == null) {
      return source.store;
    } else if (source.store != null || source.storeClass == null) {
      throw new BadArgumentException("name the archive with either --from or --store");
    }
    try {
      return ArchiveSettings.storeOfClass(
          source.storeClass, Thread.currentThread().getContextClassLoader());
    } catch (IllegalArgumentException e) {
      throw new BadArgumentException("--store " + e.getMessage());
    }
  }

  private void close(BackupStore store) {
    try {
      if (store instanceof AutoCloseable closeable) {
        closeable.close();
      }
    } catch (Exception e) {
      output.complain(store + " cannot be closed: " + e);
    }
  }
}

package org.raftactors.cluster.internal.support.storage;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.raftactors.cluster.internal.support.settings.NodePlugins;
import org.raftactors.internal.commands.backup.DoubtfulPlaces;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.settings.BackgroundWork;
import org.raftactors.internal.support.settings.SettingNames;
import org.slf4j.LoggerFactory;

/**
 * Finds valid settings that delete data early or take its protection away, and so are probably
 * slips. Most can also be meant, so they only cause a warning and a finding of explain. A place in
 * which a node would lose its data or its backups is refused.
 */
public final class DoubtfulSettings {
  private static final String PARTITION = "raft-actors.partition.";
  private static final String ONCE = "raft-actors.node.client.exactly-once.";
  private static final String ARCHIVE = "raft-actors.log-archive.";
  private static final String BACKUPS = "raft-actors.periodic-backups.";
  private static final String MINUTES = ". The unit m means minutes, and d means days";

  private final Config config;
  private final ProcessEnvironment process;
  private final String store;
  private final List<String> doubts;

  private DoubtfulSettings(Config config, ProcessEnvironment process) {
    this.config = config;
    this.process = process;
    this.doubts = new ArrayList<>(SettingNames.check(config));
    this.store = config.getString(NodePlugins.JOURNAL + ".store") + ".";
  }

  /** Logs and returns the doubts of a node. It throws for a wrong name, unit or place. */
  public static List<String> warn(Config config, ProcessEnvironment process) {
    var found = new DoubtfulSettings(config, process);
    found.places();
    return found.log();
  }

  /** Does the same for a client without a replica, which uses no place. */
  public static void warnClient(Config config, ProcessEnvironment process) {
    new DoubtfulSettings(config, process).log();
  }

  private List<String> log() {
    doubts.addAll(NamedSource.doubts(config, process));
    values();
    doubts.forEach(LoggerFactory.getLogger(SettingNames.class)::warn);
    return List.copyOf(doubts);
  }

  private void values() {
    minutes(ONCE + "id-time-to-live", 2, "a later retry is applied again");
    minutes(ONCE + "session-time-to-live", 1, "a short outage loses outcomes");
    minutes("raft-actors.node.repair-after", 1, "a restarting node loses its replicas");
    minutes("raft-actors.reshaping.wait-for-readers", 1, "a merge deletes unread entries");
    minutes(
        BackgroundWork.PATH + ".forget-pairs-after",
        60,
        "the audit after a restore can miss lost messages");
    mebibytes(store + "min-free-disk", 32, "the disk can fill up completely");
    mebibytes(PARTITION + "snapshot-min-free-disk", 16, "snapshots can fill the disk");
    mebibytes(PARTITION + "log-kept-for-readers-bytes", 16, "unread entries are deleted");
    mebibytes(PARTITION + "kept-results-bytes", 1, "retries lose their results");
    Predicate<String> isOff = path -> !config.getBoolean(path);
    check(store + "sync", isOff, "lets a power cut destroy acknowledged writes");
    check(store + "scrub-after-unclean-stop", isOff, "leaves damage unnoticed after a crash");
    check(NodePlugins.SNAPSHOT + ".snapshot-is-optional", config::getBoolean, "hides damage");
    check(
        store + "mark-interval",
        path -> config.getDuration(path).toMinutes() > 0,
        "is a minute or more, and a loss of the writes of that time goes unnoticed");
  }

  private void minutes(String path, int least, String harm) {
    String doubt = "is less than %d min, and %s%s".formatted(least, harm, MINUTES);
    check(path, any -> config.getDuration(path).toMinutes() < least, doubt);
  }

  private void mebibytes(String path, long least, String harm) {
    String doubt = "is less than %d MiB, so %s";
    check(path, any -> config.getBytes(path) < least << 20, doubt.formatted(least, harm));
  }

  private void places() {
    String data = store + "directory";
    List<String> own = List.of(data, PARTITION + "snapshot-directory", store + "mark-directory");
    List<String> others = new ArrayList<>(own);
    for (String copies : List.of(ARCHIVE + "directory", BACKUPS + "directory")) {
      refuse(
          copies,
          _ -> isIn(copies, data, ""),
          "lies in the data directory, and is lost with it. Name a place away from the node");
      for (String other : others) {
        check(
            copies,
            _ -> isIn(copies, other, "") || isIn(other, copies, ""),
            "overlaps with " + other + ", so the loss or deletion of one place can take both");
      }
      others.add(copies);
    }
    others.add(BACKUPS + "work-directory");
    others.forEach(this::spelling);
    for (String place : own) {
      refuse(
          place,
          _ -> isIn(place, data, "state") || isIn(place, data, "restored"),
          "lies in a folder of the data directory that the node itself may delete. Move it out");
    }
  }

  /** A directory that exists is meant, or holds what an earlier release has stored. */
  private void spelling(String path) {
    if (config.hasPath(path) && config.getAnyRef(path) instanceof String place) {
      String remedy = isBucket(path) ? "" : ", or create that directory if you mean it";
      DoubtfulPlaces.doubt(place)
          .ifPresent(
              doubt ->
                  refuse(
                      path,
                      _ -> isBucket(path) || !Files.isDirectory(process.path(place)),
                      doubt + ". Correct the name" + remedy));
    }
  }

  /** Compares the names, also of buckets. Following links could hang on a share that is down. */
  private boolean isIn(String inner, String outer, String folder) {
    return Stream.of(inner, outer).allMatch(this::isNamed)
        && isBucket(inner) == isBucket(outer)
        && place(inner).startsWith(place(outer).resolve(folder));
  }

  private boolean isNamed(String path) {
    String place = config.getString(path).strip();
    boolean isOfCopies = path.startsWith(ARCHIVE) || path.startsWith(BACKUPS);
    return !place.isEmpty() && !(isOfCopies && place.equals("none"));
  }

  private boolean isBucket(String path) {
    return config.getString(path).contains("://");
  }

  private Path place(String path) {
    return process
        .path(config.getString(path).strip().split("\\?", 2)[0])
        .toAbsolutePath()
        .normalize();
  }

  private void check(String path, Predicate<String> isDoubtful, String doubt) {
    if (holds(path, isDoubtful)) {
      doubts.add(describe(path, doubt));
    }
  }

  private void refuse(String path, Predicate<String> isWrong, String problem) {
    if (holds(path, isWrong)) {
      throw new IllegalArgumentException(describe(path, problem));
    }
  }

  private String describe(String path, String problem) {
    return path + " = " + LogText.withoutSecrets(config.getString(path)) + " " + problem;
  }

  private static boolean holds(String path, Predicate<String> test) {
    try {
      return test.test(path);
    } catch (ConfigException | IllegalArgumentException | ArithmeticException unsetOrInvalid) {
      return false; // The reader of the setting refuses an invalid value, and names the rule.
    }
  }
}

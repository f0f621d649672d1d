package org.raftactors.cluster.internal.map.system;

import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Tells whether a cluster that a restore or a recovery has made may act outside itself.
 *
 * <p>The cluster's id says that it begins held. So every node and client knows that as soon as it
 * knows its cluster, and no other cluster has to ask its system partition. Such an id has the form
 * that release 0.8.0 reads, and digits that it does not draw. The map says that the hold has ended.
 * A cluster that 0.8.0 has restored or recovered has an ordinary id, and holds only its calls.
 *
 * @param cluster the cluster's id if a restore or a recovery has made it, and otherwise empty
 * @param map any map of that cluster. An old map holds a cluster that has been resumed
 */
public record RestoreHold(String cluster, ClusterMap map) {

  /** Has the cluster's id and the time. Its beginning lets every format level store it. */
  private static final String RESUMED = ClusterMap.APPLICATION + "raft-actors.resumed";

  /** Has the cluster's id once an audit has found that all pairs fit. */
  private static final String AUDITED = ClusterMap.APPLICATION + "raft-actors.audited";

  private static final Pattern BEGINS_HELD = Pattern.compile("(.{8}-.{4}-.{4}-f|recovered-0{8}).*");

  /** The place of a UUID's variant, which is 8, 9, a or b in a random UUID. */
  private static final int VARIANT_DIGIT = 19;

  /** Makes the id of a restored cluster from a random UUID. */
  public static String idOfRestored(String uuid) {
    return uuid.substring(0, VARIANT_DIGIT) + 'f' + uuid.substring(VARIANT_DIGIT + 1);
  }

  /** Makes the 16 digits in the id of a recovered cluster from a random number. */
  public static String digitsOfRecovered(long random) {
    return HexFormat.of().toHexDigits(random >>> Integer.SIZE);
  }

  /** Tells whether projections, leader work, the log archive and periodic backups must wait. */
  public boolean holdsWork() {
    return holdsCalls() && BEGINS_HELD.matcher(cluster).matches();
  }

  /** Tells whether an uneven cluster may have pairs that do not fit, and so must audit first. */
  public boolean awaitsAudit() {
    return !cluster.equals(map.settings().get(AUDITED)) && BEGINS_HELD.matcher(cluster).matches();
  }

  /** Returns the command after which no write waits for an audit, if the map lacks it. */
  public Optional<SystemCommand> endOfAudits() {
    return awaitsAudit()
        ? Optional.of(new SystemCommand.PutSetting(map.version(), AUDITED, cluster))
        : Optional.empty();
  }

  /** Tells whether calls must wait. */
  public boolean holdsCalls() {
    return !cluster.isEmpty() && !map.hasResumedCalls(cluster) && resumedAt().isEmpty();
  }

  /** Tells whether the cluster before this one may still have run at a time of the wall clock. */
  public boolean mayHaveBegunAfter(long millis) {
    return BEGINS_HELD.matcher(cluster).matches()
        && resumedAt().map(time -> time > millis).orElseGet(this::holdsCalls);
  }

  private Optional<Long> resumedAt() {
    String[] words = map.settings().getOrDefault(RESUMED, "").split(" ", -1);
    return words.length == 2 && words[0].equals(cluster) && words[1].matches("\\d{1,18}")
        ? Optional.of(Long.parseLong(words[1]))
        : Optional.empty();
  }

  /** Returns the command that ends the hold at a time of the wall clock, if there is a hold. */
  public Optional<SystemCommand> resumption(long millis) {
    return holdsCalls()
        ? Optional.of(new SystemCommand.PutSetting(map.version(), RESUMED, cluster + " " + millis))
        : Optional.empty();
  }

  /** Returns the command by which nodes of release 0.8.0 attempt calls, if the map lacks it. */
  public Optional<SystemCommand> resumptionOfCalls() {
    return !cluster.isEmpty() && !map.hasResumedCalls(cluster)
        ? Optional.of(new SystemCommand.ResumeCalls(map.version(), cluster))
        : Optional.empty();
  }
}

package org.raftactors.cluster.internal.support.settings;

import java.util.Optional;
import org.apache.pekko.annotation.InternalApi;

/**
 * The setting {@code raft-actors.node.cluster-kind}: a word that keeps nodes whose state machines
 * cannot read each other's snapshots out of one cluster. The kind is the end of the cluster's id,
 * so every record, backup and recovery plan carries it without a field of its own.
 *
 * @param setting a word, empty for a cluster without a kind, or {@code auto} for any kind
 */
@InternalApi
public record ClusterKind(String setting) {

  /** The kind of all clusters that releases 0.1.0 and 0.2.0 have created. */
  public static final ClusterKind NONE = new ClusterKind("");

  /** The pattern of what a kind adds to the id of a cluster. */
  public static final String ENDING = "(--[a-z][a-z0-9]{0,15})?";

  private static final String ANY = "auto";
  private static final String SEPARATOR = "--";

  static ClusterKind parse(String path, String setting) {
    if (!new ClusterKind(setting).endOf("").matches(ENDING)) {
      throw new IllegalArgumentException(
          "%s = '%s' must be empty, auto, or 1 to 16 lowercase letters and digits that begin with a letter"
              .formatted(path, setting));
    }
    return new ClusterKind(setting);
  }

  /** Reads the kind of a cluster from its id. */
  public static ClusterKind of(String clusterId) {
    int at = clusterId.lastIndexOf(SEPARATOR);
    return at < 0 ? NONE : new ClusterKind(clusterId.substring(at + SEPARATOR.length()));
  }

  /**
   * Returns the last twelve digits of an id before its kind. A restored cluster inherits them from
   * the cluster of its backup, so that a projection can tell it from an unrelated cluster.
   */
  public static String familyOf(String clusterId) {
    int end = clusterId.length() - of(clusterId).endOf("").length();
    return clusterId.substring(Math.max(0, end - 12), end);
  }

  /** Reads the kind that a message names. */
  public static ClusterKind from(Optional<String> sent) {
    return new ClusterKind(sent.orElse(""));
  }

  /** Returns the form in messages, which for {@link #NONE} is that of the earlier releases. */
  public Optional<String> toSend() {
    return Optional.of(setting).filter(word -> !word.isEmpty());
  }

  /** Returns the kind of a cluster that a node with this setting creates without a backup. */
  public ClusterKind ofNewCluster() {
    return setting.equals(ANY) ? NONE : this;
  }

  /** Appends this kind to the random part of a cluster's id. */
  public String endOf(String id) {
    return setting.isEmpty() ? id : id + SEPARATOR + setting;
  }

  /** Tells whether a node with this setting may belong to a cluster. */
  public boolean accepts(String clusterId) {
    return setting.equals(ANY) || equals(of(clusterId));
  }

  /**
   * Says why a node with this setting cannot use something of a cluster that it does not accept.
   *
   * @param subject the words before the cluster's id, such as "the backup is from"
   */
  public String refusal(String subject, String clusterId) {
    return "raft-actors.node.cluster-kind is \"%s\", but %s cluster %s, which was created with \"%s\". A cluster keeps its kind for good, so start the node with the kind of its cluster"
        .formatted(setting, subject, clusterId, of(clusterId).setting);
  }
}

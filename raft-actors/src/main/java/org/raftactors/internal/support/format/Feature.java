package org.raftactors.internal.support.format;

/**
 * Everything that an earlier release cannot read, with the levels from which it may be used. Code
 * asks for its feature, and never for a level or a release.
 *
 * <p>The <em>format level</em> is stored in the cluster's map. It rises only if all nodes read it,
 * and never falls, so it guards what is stored. The <em>peer level</em> is what a replica reports
 * to the other replicas of its partition. It falls when a node goes back to an earlier release, so
 * it guards only what is sent. The levels of a released feature never change.
 */
public enum Feature {
  MEMBER_CHANGES(
      1,
      1,
      "A node joins or leaves, or a replica is added, removed or replaced, including by automatic"
          + " repair. One [zone](scaling.md#zones) holds a majority of the system partition's"
          + " voters, which the cluster then moves."),
  HOSTED_ENTRIES(
      2,
      3,
      "A [session, request id, batch, ticket, timer or type name](requests.md#exactly-once) is"
          + " used."),

  /** Plans, splits and merges, and the fencing of requests. */
  RESHAPING(
      3,
      4,
      "A request to change partitions is granted, or a partition is [split or"
          + " merged](scaling.md#splitting-and-merging-partitions) automatically."),

  /** Nodes report the sizes and loads of their replicas. */
  LOAD_REPORTS(3, 4),

  /** Request ids and timers name their key, and refusals are recorded. */
  KEY_OWNERS(
      4,
      5,
      "A request id or timer is used, or a state machine refuses a command. In the key-value"
          + " service, every `Idempotency-Key` is a request id."),
  NAMED_APPLICATIONS(
      4,
      5,
      "The last node is started with a [named"
          + " application](embedding.md#several-applications-on-one-node)."),

  /** One entry can advance the clock of a quiet partition by a long time. */
  QUIET_TIME(4, 5),

  /** Replicas compare what their state machines write. */
  WRITE_DIGESTS(4, 5),

  /** Leaders move because of zones and disks. */
  LEADER_STEERING(4, 5),
  LOG_ARCHIVE(5, 5, "The [log archive](backups.md#the-log-archive) is on."),
  ID_RENEWAL(5, 5, "A [request id](requests.md#request-ids) or timer is used."),
  KEY_MESSAGES(
      5, 5, "A key [sends a message](transfers.md), or the pair of an outbox is repaired."),
  JOURNAL_SWEEPS(
      5,
      5,
      "The replicated journal [erases an entity](disks.md#erasing-data) or makes a [large"
          + " deletion](../CHANGELOG.md#upgrading-from-030)."),

  /** A replica stores the digest of its writes with its log, to check a later replay. */
  REPLAY_CHECKS(5, 5),

  /** The header of a backup records the format level, which keeps earlier releases out. */
  LEVEL_IN_BACKUPS(5, 5),

  /** Operators and stopping nodes ask the archiver for a restore point. */
  DEMANDED_POINTS(6, 6),
  ROWS_OF_KEYS(6, 6),
  PAIR_CONTROLS(
      6,
      6,
      "An operator [holds a pair](stuck.md#when-messages-go-round-in-a-cycle), or drops a"
          + " message of an outbox."),
  /** Entries carry their outcomes, and request ids are rows. */
  RECORDING(6, 6, "A node starts a replica whose factory is `StateStore.recording`."),

  UNDONE_OFFSETS(
      6, 6, "The replicated journal is used in a cluster that a restore or a recovery has made."),

  /** The command that founds the cluster's map names a level. */
  FOUNDING_LEVEL(7, 6),

  /** A leader suspends the key of a command that runs for too long. */
  SUSPENDED_KEYS(7, 6),

  /** An operator can replace an event of the journal. */
  REPLACED_EVENTS(7, 6),

  /** Recording leaders delete the marks of pairs in which a key has no rows. */
  FORGOTTEN_PAIRS(7, 6),

  /** Snapshots do not list the entries whose own records show that they had no effect. */
  UNLISTED_FAILURES(7, 6),

  /** Recording leaders also forget idle pairs of keys with rows, and such pairs can be held. */
  IDLE_PAIRS(8, 6),

  /** A cluster that a restore or a recovery has made notes the floors that it has inherited. */
  INHERITED_FLOORS(8, 6),

  /** One entry lets a partition take the old first messages of several pairs. */
  BATCHED_RESETS(8, 6),

  /** A client asks a replica to report the changes of the keys that its waiting reads need. */
  WATCHES(8, 6),

  /** The map notes that an operator has resumed the calls after a restore or a recovery. */
  RESUMED_CALLS(8, 6),

  /** Replicas answer requests for the history of a key. Nothing is stored. */
  KEY_HISTORY(8, 6),
  /** Commands call other systems. A group has no format level, and so asks its peers. */
  CALLS(8, 7),

  /** Requests, messages and calls carry the traces of sampled requests. */
  TRACES(8, 7),
  ;

  /** The highest format level that this release reads. All its new formats share this level. */
  public static final int NEWEST_LEVEL = 8;

  /** No use of a feature raises the level beyond this, so that an upgrade keeps its way back. */
  public static final int LAST_AUTOMATIC_LEVEL = 6;

  /** The peer level that the replicas of this release report. */
  public static final int NEWEST_PEER_LEVEL = 7;

  private final int level;
  private final int peerLevel;
  private final String raisedBy;

  /** A feature that never raises the format level by itself. */
  Feature(int level, int peerLevel) {
    this(level, peerLevel, "");
  }

  Feature(int level, int peerLevel, String raisedBy) {
    this.level = level;
    this.peerLevel = peerLevel;
    this.raisedBy = raisedBy;
  }

  /** Returns the lowest format level that has this feature. */
  public int level() {
    return level;
  }

  /** Returns the lowest peer level that has this feature. */
  public int peerLevel() {
    return peerLevel;
  }

  /** Tells whether a cluster or a node with this format level has the feature. */
  public boolean isIn(int formatLevel) {
    return formatLevel >= level;
  }

  /** Returns the events that raise the cluster's level, as Markdown for the manual, or nothing. */
  public String raisedBy() {
    return raisedBy;
  }
}

package org.raftactors.testkit.internal.actors;

/**
 * The names of the checks in failures. The first ones are always on: they are the library's
 * promises.
 */
final class Checks {

  static final String COMMANDS_COME_BACK = "commandsComeBack";
  static final String SAME_LOG = "sameLog";
  static final String APPLIED_ONCE_IN_ORDER = "appliedOnceInOrder";
  static final String ONE_ANSWER = "oneAnswer";
  static final String TRUE_ANSWERS = "trueAnswers";
  static final String LINEARIZABLE = "linearizable";
  static final String STALE_READS = "staleReads";
  static final String EXACTLY_ONCE = "exactlyOnce";
  static final String TOKEN_READS = "tokenReads";
  static final String STREAMS = "streams";
  static final String NO_REPLICA_FAILS = "noReplicaFails";
  static final String ONE_STATE_MACHINE = "oneStateMachine";
  static final String LIVENESS = "liveness";
  static final String REPEATABLE = "repeatable";
  static final String RULES = "rules";
  static final String CALLS = "calls";
  static final String STORAGE = "storage";
  static final String REPLICAS_AGREE = "replicasAgree";
  static final String DETERMINISTIC_APPLY = "deterministicApply";
  static final String SNAPSHOT_ROUND_TRIP = "snapshotRoundTrip";
  static final String AT_REST = "atRest";
  static final String SPLITS_AND_MERGES = "splitsAndMerges";

  private Checks() {}
}

package org.raftactors.examples.chaos;

import java.util.List;
import org.raftactors.testkit.internal.linearizability.RegisterInput;
import org.raftactors.testkit.internal.linearizability.RegisterOutput;
import org.raftactors.testkit.linearizability.Operation;

/**
 * Everything that was seen of a run.
 *
 * @param options command line of the run
 * @param history requests and answers, as the clients saw them
 * @param samples every request
 * @param placed operations with a result, reads of all levels included, with their places in the
 *     log
 * @param strikes faults as they really happened
 * @param ended nodes that ended by themselves
 * @param claims claims of nodes to lead a partition
 * @param commands number of commands that the replicas have applied to these keys, all partitions
 *     together
 */
record Recording(
    ChaosOptions options,
    List<Operation<RegisterInput, RegisterOutput>> history,
    List<Sample> samples,
    List<Placed> placed,
    List<Strike> strikes,
    List<String> ended,
    List<LeaderWatch.Claim> claims,
    long commands) {

  Recording {
    history = List.copyOf(history);
    samples = List.copyOf(samples);
    placed = List.copyOf(placed);
    strikes = List.copyOf(strikes);
    ended = List.copyOf(ended);
    claims = List.copyOf(claims);
  }

  long count(Sample.Outcome outcome) {
    return samples.stream().filter(sample -> sample.outcome() == outcome).count();
  }

  /** Number of reads that were answered at a level. */
  long reads(Level.Kind level) {
    return placed.stream().filter(one -> !one.isWrite() && one.level().kind() == level).count();
  }

  long keys() {
    return history.stream().map(operation -> operation.input().key()).distinct().count();
  }

  /** Number of elections won, by another leader or by the same one again. */
  long elections() {
    return claims.stream().map(claim -> claim.partition() + "/" + claim.term()).distinct().count();
  }

  long slowestMillis() {
    return samples.stream().mapToLong(Sample::nanos).max().orElse(0) / 1_000_000;
  }
}

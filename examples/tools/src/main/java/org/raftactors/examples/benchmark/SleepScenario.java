package org.raftactors.examples.benchmark;

import static org.raftactors.examples.benchmark.Results.thousandths;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.raftactors.examples.benchmark.PartitionWriter.Among;
import org.raftactors.examples.benchmark.PartitionWriter.Outcome;

/** The costs of many partitions: to start, to rest, to wake, and to lose a node while all sleep. */
final class SleepScenario {

  private static final int BUSY = 100;
  private static final int BUSY_IN_FLIGHT = 1024;
  private static final int SAMPLES = 500;

  private final Options options;
  private final BenchmarkCluster cluster;
  private final Results results;
  private final ObjectNode line;
  private long errors;

  SleepScenario(Options options, BenchmarkCluster cluster, Results results) {
    this.options = options;
    this.cluster = cluster;
    this.results = results;
    this.line = Results.line("sleep", options);
  }

  boolean run() throws Exception {
    long start = System.nanoTime();
    cluster.awaitReady();
    write(Among.ALL, 1, 1, 0);
    line.put("start_to_first_answer_s", secondsSince(start));
    write(Among.DEFERRED, options.partitions() / 2, IdleScenario.STARTS_IN_FLIGHT, 0); // warms up
    firstWrites("deferred", Among.DEFERRED);
    new IdleScenario(options, cluster, results).measure(start);

    ArrayNode heaps = line.putArray("live_heap_mb");
    for (ServerProcess node : cluster.nodes()) {
      heaps.add(Long.parseLong(node.ask("heap", "heap", 60).get(1)));
    }
    write(Among.ALL, BUSY, BUSY_IN_FLIGHT, options.prewarmSeconds());
    line.put(
        "busy_ops_s", write(Among.ALL, BUSY, BUSY_IN_FLIGHT, options.measureSeconds()).perSecond());
    cluster.awaitSleep();
    firstWrites("asleep", Among.ASLEEP);

    cluster.awaitSleep();
    boolean agree = cluster.replicasAgree();
    boolean leads = cluster.statuses().get(0).leads() > 0; // else its death wakes nobody
    long killed = System.nanoTime();
    cluster.killFirst();
    if (leads) {
      cluster.awaitDetection();
      line.put("kill_to_detection_s", secondsSince(killed));
    }
    cluster.awaitLeaders(cluster.survivors());
    results.add(
        line.put("kill_to_all_led_s", secondsSince(killed))
            .put("errors", errors)
            .put("replicas_agree", agree));
    return agree;
  }

  private void firstWrites(String name, Among among) throws InterruptedException {
    Outcome outcome = write(among, SAMPLES, 1, 0);
    line.put(name + "_writes", outcome.committed())
        .put(name + "_p50_us", outcome.p50Micros())
        .put(name + "_p99_us", outcome.p99Micros());
  }

  private Outcome write(Among among, int count, int window, int seconds)
      throws InterruptedException {
    Outcome outcome = cluster.write(among, count, window, seconds);
    errors += outcome.errors();
    return outcome;
  }

  private static double secondsSince(long start) {
    return thousandths((System.nanoTime() - start) / 1e9);
  }
}

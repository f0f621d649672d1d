package org.raftactors.examples.chaos;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * Checks that the resources of the nodes level off in a run of the journal or of billing. A run
 * below {@link AgingPlan#FULL_SECONDS} is too short for that, and is not measured.
 *
 * <p>A restart would hide a leak in a process. So the faults spare the process of one node, the
 * <i>elder</i>, and the heap, the threads and the open files of its latest process are judged. The
 * data of both workloads grows by design, so their disks are held to the {@link DiskPlan}. All
 * samples are appended to {@code samples.csv}.
 */
final class Levels implements AutoCloseable {

  private static final int ELDER = 2;
  private static final int SAMPLES = 60;

  private final ChaosOptions options;
  private final ChaosCluster cluster;
  private final Path root;
  private final AgingSamples samples;
  private final ObjectNode levels = JsonNodeFactory.instance.objectNode();
  private final CountDownLatch ended = new CountDownLatch(1);
  private final FutureTask<String> sampling = new FutureTask<>(this::sampleAll);

  Levels(ChaosOptions options, ChaosCluster cluster, Path root) throws IOException {
    this.options = options;
    this.cluster = cluster;
    this.root = root;
    this.samples = new AgingSamples(root.resolve("samples.csv"), new Clock(0));
  }

  /** Tells whether the faults must leave the process at this place running. */
  static boolean spares(ChaosOptions options, int place) {
    return place == ELDER && AgingPlan.of(options).isFull();
  }

  void start() {
    if (AgingPlan.of(options).isFull()) {
      new Thread(sampling, "chaos-levels").start();
    }
  }

  /** Returns the name of the elder's latest process. */
  private String sampleAll() throws IOException, InterruptedException {
    String source = "";
    while (!ended.await(options.seconds() * 1_000L / SAMPLES, TimeUnit.MILLISECONDS)) {
      for (Place place : cluster.places()) {
        samples.add(DiskPlan.source(place), AgingSamples.disk(place.home()));
      }
      ChaosNode elder = cluster.nodes().get(ELDER);
      long pid = elder.process().pid();
      Map<String, Long> values = ProcessProbe.measure(pid, root.resolve("classes.txt"));
      if (!values.isEmpty()) {
        source = elder + "/" + pid;
        samples.add(source, values);
      }
    }
    return source;
  }

  /** Ends the measurement, and judges it. The cluster must be well. */
  void judge(Findings findings) throws InterruptedException {
    if (!AgingPlan.of(options).isFull()) {
      return;
    }
    ended.countDown();
    String source;
    try {
      source = sampling.get();
    } catch (ExecutionException e) {
      findings.doubt("the nodes could not be measured: " + e.getCause());
      return;
    }
    if (samples.of(source, Measure.HEAP).size() < SAMPLES / 2) {
      findings.doubt("the elder's latest process was measured for less than half of the run");
      return;
    }
    for (Measure measure : List.of(Measure.HEAP, Measure.THREADS, Measure.FILES)) {
      String name = cluster.nodes().get(ELDER) + "." + measure.label();
      boolean isSharded = measure == Measure.HEAP && options.runsJournal();
      (isSharded ? Measure.SHARDED_HEAP : measure)
          .judge(name, samples.of(source, measure), true, findings);
      Measure.report(name, samples.of(source, measure), levels);
    }
    DiskPlan.judge(cluster, samples, findings, levels);
  }

  void report(ObjectNode line) {
    line.set("levels", levels);
  }

  @Override
  public void close() {
    sampling.cancel(true);
  }
}

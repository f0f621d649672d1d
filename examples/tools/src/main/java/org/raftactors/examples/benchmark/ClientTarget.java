package org.raftactors.examples.benchmark;

import java.util.Arrays;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftClient;

/** A client, with keys in turn, so that all partitions get their share. */
final class ClientTarget implements Target {

  /** Proposes by a client or by its session. */
  interface Writer {
    CompletionStage<ProposalResult<Long>> propose(String key, Sample sample);
  }

  /** Many enough for any number of partitions. */
  private static final String[] KEYS =
      IntStream.range(0, 1 << 14).mapToObj(i -> "key" + i).toArray(String[]::new);

  private final RaftClient<Sample, Long, Long> client;
  private final Writer writer;
  private final ReadLevel[] levels;
  private final ActorRef<Object> generator;

  ClientTarget(
      RaftClient<Sample, Long, Long> client,
      Writer writer,
      Function<String, ReadLevel> levelOfKey,
      ActorRef<Object> generator) {
    this.client = client;
    this.writer = writer;
    this.levels = Arrays.stream(KEYS).map(levelOfKey).toArray(ReadLevel[]::new);
    this.generator = generator;
  }

  static String key(long number) {
    return KEYS[(int) (number & (KEYS.length - 1))];
  }

  @Override
  public void write(Sample sample) {
    var unused =
        writer
            .propose(key(sample.number()), sample)
            .whenComplete((outcome, failure) -> tell(outcome));
  }

  @Override
  public void read(long number) {
    ReadLevel level = levels[(int) (number & (KEYS.length - 1))];
    var unused =
        client.read(key(number), number, level).whenComplete((outcome, failure) -> tell(outcome));
  }

  private void tell(Object outcome) {
    generator.tell(outcome == null ? Failed.INSTANCE : outcome);
  }
}

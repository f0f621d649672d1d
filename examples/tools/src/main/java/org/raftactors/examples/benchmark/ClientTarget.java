package org.raftactors.examples.benchmark;

import java.util.Arrays;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftClient;

/** A client, with keys in turn, so that all partitions get their share. */
final class ClientTarget implements ClosedLoop.Requests {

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

  ClientTarget(
      RaftClient<Sample, Long, Long> client,
      Writer writer,
      Function<String, ReadLevel> levelOfKey) {
    this.client = client;
    this.writer = writer;
    this.levels = Arrays.stream(KEYS).map(levelOfKey).toArray(ReadLevel[]::new);
  }

  static String key(long number) {
    return KEYS[(int) (number & (KEYS.length - 1))];
  }

  @Override
  public CompletionStage<?> write(Sample sample) {
    return writer.propose(key(sample.number()), sample);
  }

  @Override
  public CompletionStage<?> read(long number) {
    return client.read(key(number), number, levels[(int) (number & (KEYS.length - 1))]);
  }

  /** Returns the same as the target of a generator that is an actor. */
  Target answering(ActorRef<Object> generator) {
    BiConsumer<Object, Throwable> tell =
        (outcome, failure) -> generator.tell(failure != null ? Target.Failed.INSTANCE : outcome);
    return new Target() {
      @Override
      public void write(Sample sample) {
        var unused = ClientTarget.this.write(sample).whenComplete(tell);
      }

      @Override
      public void read(long number) {
        var unused = ClientTarget.this.read(number).whenComplete(tell);
      }
    };
  }
}

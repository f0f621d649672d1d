package org.raftactors.core;

import java.util.random.RandomGenerator;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.core.sleep.SleepWatch;

/** Options of a core that its owner sets. None of them is a step, and none is durable. */
@InternalApi
public abstract class CoreOptions extends CoreQueries {

  CoreOptions(ReplicaState state, RandomGenerator random) {
    super(state, random);
  }

  /** The journal may lack its last event. To be called before any input, see {@link Caution}. */
  public void distrustEnd() {
    state.caution.begin();
  }

  /** Makes the next write due, even if its event only says again what is durable. */
  public void writeAgain() {
    state.pipeline.writeAgain();
  }

  /**
   * Sets the observer.
   *
   * @param observer hears of the steps from now on
   */
  public void observe(CoreObserver observer) {
    state.observe(observer);
  }

  /**
   * Limits what the tail of the log takes in memory from now on, as many replicas share a process.
   * The excess leaves at once: a replica that waits for its state machine may write nothing.
   *
   * @param bytes counts if it is less than the settings allow
   */
  public void limitTail(long bytes) {
    if (state.limitTail(bytes)) {
      replica.evict();
    }
  }

  /**
   * Keeps the last applied entries in memory, however small the tail is.
   *
   * @param expected true while streams or other readers follow the log
   */
  public void expectReaders(boolean expected) {
    state.expectReaders(expected);
  }

  /**
   * Lets other voters campaign first. This replica still leads if none of them can.
   *
   * @param avoid false to end that
   */
  public void avoidLeading(boolean avoid) {
    state.avoidLeading(avoid);
  }

  /**
   * Lets a state machine that has started still count as starting. It applies entries, but answers
   * no client.
   *
   * @param withhold false to end that
   * @param briefly true if it will probably serve as soon as the partition has a leader. The
   *     replica then campaigns as usual
   */
  public void withholdMachine(boolean withhold, boolean briefly) {
    state.machine.withhold(withhold, briefly);
  }

  /**
   * Lets this replica sleep. The caller tells the watch each change of {@link #asleep}.
   *
   * @param watch the node that wakes it
   */
  public void allowSleep(SleepWatch watch) {
    replica.sleep.allow(watch);
  }
}

package org.raftactors.examples.recipes;

import static org.raftactors.PlainCodecs.TEXT;

import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.ApplyContext;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/**
 * A recording state machine that counts the commands of each key, and returns that count.
 *
 * <ul>
 *   <li>{@code KEY add} does nothing else.
 *   <li>{@code KEY risk} throws after its write, until the test has fixed the key.
 *   <li>{@code KEY fill BYTES} writes a row of that size.
 *   <li>{@code KEY send TARGET COMMAND} sends the command {@code TARGET COMMAND}.
 * </ul>
 */
final class Tally implements DiskMachine<String, String, String> {

  final transient Set<String> fixed = ConcurrentHashMap.newKeySet();
  final transient Queue<String> calls = new ConcurrentLinkedQueue<>();

  RaftApplication<String, String, String> application(ActorSystem<?> system) {
    return RaftApplication.of(Notes.CODECS, StateStore.get(system).recording(this));
  }

  @Override
  public String apply(ApplyContext context, String command, DiskState state) {
    calls.add(command);
    String[] words = command.split(" ", 4);
    Rows rows = state.of(words[0]);
    String count = String.valueOf(Integer.parseInt(query(words[0], state)) + 1);
    rows.put("count", TEXT, count);
    if (words[1].equals("risk") && !fixed.contains(words[0])) {
      throw new ArithmeticException("private data");
    } else if (words[1].equals("fill")) {
      rows.put("filling", TEXT, "x".repeat(Integer.parseInt(words[2])));
    } else if (words[1].equals("send")) {
      rows.send(words[2], words[2] + " " + words[3]);
    }
    return count;
  }

  @Override
  public String query(String key, DiskState state) {
    return state.of(key).get("count", TEXT).orElse("0");
  }
}

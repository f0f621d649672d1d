package org.raftactors.examples.recipes;

import static org.raftactors.PlainCodecs.TEXT;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.internal.store.UnrecordedRows;

/**
 * A state machine for the tests of messages. A command is words with blanks between them, of which
 * the first is its key, and a query gives the notes of a key.
 *
 * <ul>
 *   <li>{@code KEY send TARGET COMMAND} sends the command {@code TARGET COMMAND}.
 *   <li>{@code KEY address TARGET COMMAND} sends a command that has any key.
 *   <li>{@code KEY note TEXT PADDING} appends the sender and the text to the notes of the key.
 *   <li>{@code KEY touch OTHER} notes a touch, and reads the other key unless the key is tame.
 *   <li>{@code KEY return OTHER} lets the other key return it, or is noted if the key is tame.
 *   <li>{@code KEY put NAME VALUE} writes a row, such as {@code tame}.
 * </ul>
 */
final class Notes implements DiskMachine<String, String, String> {

  static final Codecs<String, String, String> CODECS =
      new Codecs<>(TEXT, TEXT, TEXT).withKeys(command -> command.split(" ", 2)[0], key -> key);

  static RaftApplication<String, String, String> application(ActorSystem<?> system) {
    return RaftApplication.of(CODECS, UnrecordedRows.factory(system, new Notes()));
  }

  /** Lists some keys of one of the initial partitions. */
  static List<String> keysOf(int partition, int partitions) {
    KeySpace keys = new KeySpace(partitions);
    return IntStream.range(0, 200)
        .mapToObj(i -> "k" + i)
        .filter(key -> keys.initialPartition(keys.position(key)).value() == partition)
        .toList();
  }

  @Override
  public String apply(ApplyContext context, String command, DiskState state) {
    String[] words = command.split(" ", 4);
    Rows rows = state.of(words[0]);
    if (words[1].equals("put")) {
      rows.put(words[2], TEXT, words[3]);
    } else if (words[1].equals("send")) {
      rows.put("sent", TEXT, rows.get("sent", TEXT).orElse("") + "x");
      rows.send(words[2], words[2] + " " + words[3]);
    } else if (words[1].equals("return") && rows.get("tame", TEXT).isEmpty()) {
      rows.send(words[2], words[2] + " return " + words[0]);
    } else if (words[1].equals("address")) {
      rows.send(words[2], words[3]);
    } else {
      String note = context.sender().orElse("caller") + ":" + words[2] + " ";
      rows.put("notes", TEXT, query(words[0], state) + note);
      if (words[1].equals("touch") && rows.get("tame", TEXT).isEmpty()) {
        var unused = state.of(words[2]);
      }
    }
    return "sent " + rows.get("sent", TEXT).orElse("").length();
  }

  @Override
  public String query(String key, DiskState state) {
    return state.of(key).get("notes", TEXT).orElse("");
  }
}

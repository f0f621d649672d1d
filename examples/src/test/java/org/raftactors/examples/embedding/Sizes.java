package org.raftactors.examples.embedding;

import java.time.Instant;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/** Counts each command, and then makes a value of the size and depth that the command names. */
final class Sizes implements DiskMachine<Sizes.Make, Sizes.Make, Sizes.Value> {

  sealed interface Value {
    static Value of(int levels, int chars) {
      Value value = new Text("x".repeat(chars));
      for (int level = 1; level < levels; level++) {
        value = new Around(value);
      }
      return value;
    }

    default int levels() {
      int levels = 1;
      for (Value rest = this; rest instanceof Around around; rest = around.inner()) {
        levels++;
      }
      return levels;
    }
  }

  record Text(String text) implements Value {}

  record Around(Value inner) implements Value {}

  /** It is one level deeper than its cargo. */
  record Make(String key, String verb, int levels, int chars, Value cargo) {
    Make(String key, String verb, int levels, int chars) {
      this(key, verb, levels, chars, new Text(""));
    }

    static Make carrying(Value cargo) {
      return new Make("k", "nothing", 1, 0, cargo);
    }
  }

  static final List<String> VERBS = List.of("put", "send", "schedule", "return");
  static final Codecs<Make, Make, Value> CODECS =
      Codecs.of(Make.class, Make.class, Value.class).withKeys(Make::key, Make::key);

  static RaftApplication<Make, Make, Value> application(ActorSystem<?> system) {
    return RaftApplication.of(CODECS, StateStore.get(system).recording(new Sizes()));
  }

  @Override
  public Value apply(ApplyContext context, Make make, DiskState state) {
    Rows rows = state.of(make.key());
    rows.put("count", Integer.class, rows.get("count", Integer.class).orElse(0) + 1);
    Value value = Value.of(make.levels(), make.chars());
    switch (make.verb()) {
      case "put" -> rows.put("row", Value.class, value);
      case "send" -> rows.send(Make.carrying(value));
      case "schedule" ->
          rows.schedule("later", Instant.EPOCH, new Make(make.key(), "nothing", 1, 0, value));
      case "address" -> rows.send(new Make("k".repeat(make.chars()), "nothing", 1, 0));
      default -> {}
    }
    return make.verb().equals("return") ? value : new Text("done");
  }

  @Override
  public Value query(Make make, DiskState state) {
    Rows rows = state.of(make.key());
    return switch (make.verb()) {
      case "count" -> new Text(rows.get("count", Integer.class).orElse(0).toString());
      case "get" -> rows.get("row", Value.class).orElseThrow();
      default -> Value.of(make.levels(), make.chars());
    };
  }
}

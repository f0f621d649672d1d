// #all
package com.example;

import org.raftactors.*;
import org.raftactors.state.*;

public class Stock implements DiskMachine<Stock.Change, String, Stock.Level> {
  public record Change(String item, int by) {}

  public record Level(boolean accepted, long count) {}

  static final Codecs<Change, String, Level> CODECS =
      Codecs.of(Change.class, String.class, Level.class).withKeys(Change::item, item -> item);

  @Override
  public Level apply(ApplyContext context, Change change, DiskState state) {
    long before = query(change.item(), state).count();
    long after = before + change.by();
    if (after < 0) {
      return new Level(false, before);
    }
    state.of(change.item()).put("count", Long.class, after);
    return new Level(true, after);
  }

  @Override
  public Level query(String item, DiskState state) {
    return new Level(true, state.of(item).get("count", Long.class).orElse(0L));
  }
}
// #all

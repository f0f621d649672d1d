package org.raftactors.examples.warehouse;

import java.time.Instant;
import java.util.List;
import org.raftactors.Codecs;

/** The requests and rows of the warehouse. Each article and each order is a key. */
public interface Protocol {

  Codecs<Command, Query, Result> CODECS =
      Codecs.of(Command.class, Query.class, Result.class).withKeys(Command::key, Query::key);

  sealed interface Command {
    String key();
  }

  /** Adds units to an article. */
  record Receive(String key, int units) implements Command {}

  record Place(String key, List<Line> lines) implements Command {}

  record Pay(String key) implements Command {}

  record Cancel(String key) implements Command {}

  /** Deletes a closed order whose articles have all answered. Its key can then be used again. */
  record Forget(String key) implements Command {}

  /** A command that only keys may send, and no caller. */
  sealed interface Message extends Command {}

  record Reserve(String key, String order, int units) implements Message {}

  record Reserved(String key, boolean granted) implements Message {}

  /** Ships or frees the units that an article holds for an order. */
  record Settle(String key, String order, boolean shipped) implements Message {}

  record Expire(String key) implements Message {}

  record Listed(String key, String order, boolean open) implements Message {}

  sealed interface Query {
    String key();
  }

  record GetStock(String key) implements Query {}

  record GetOrder(String key) implements Query {}

  /** Asks for up to 100 open orders after an order, or after "" for the first page. */
  record GetOpen(String after) implements Query {
    @Override
    public String key() {
      return Warehouse.LIST;
    }
  }

  sealed interface Result {}

  record Done() implements Result {}

  record Declined(String why) implements Result {}

  record Stock(long free, long held, long shipped) implements Result {}

  record Open(List<String> orders) implements Result {}

  /** An order, which still waits for the answers of {@code missing} articles. */
  record Order(List<Line> lines, Status status, int missing, Instant until) implements Result {}

  record Line(String article, int units) {}

  enum Status {
    OPEN,
    PAID,
    SOLD_OUT,
    CANCELLED,
    EXPIRED
  }
}

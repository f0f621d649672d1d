package org.raftactors.examples.chaos;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.raftactors.examples.warehouse.Protocol.Line;
import org.raftactors.examples.warehouse.Protocol.Status;
import org.raftactors.examples.warehouse.Protocol.Stock;

/** Knows from the callers' answers what the warehouse must hold when it is at rest. Thread-safe. */
final class WarehouseJudge {

  private final Map<String, Stock> stock = new HashMap<>();
  private final Map<String, Status> orders = new HashMap<>();
  private final Map<Status, Long> totals = new TreeMap<>();

  synchronized void received(String article, int units) {
    move(article, units, 0);
  }

  synchronized void closed(String order, List<Line> lines, Status status) {
    orders.put(order, status);
    totals.merge(status, 1L, Long::sum);
    if (status == Status.PAID) {
      lines.forEach(line -> move(line.article(), -line.units(), line.units()));
    }
  }

  synchronized void deleted(String order) {
    orders.remove(order);
  }

  private void move(String article, long free, long shipped) {
    Stock old = stock.getOrDefault(article, new Stock(0, 0, 0));
    stock.put(article, new Stock(old.free() + free, 0, old.shipped() + shipped));
  }

  synchronized List<String> articles() {
    return List.copyOf(stock.keySet());
  }

  /** Returns the closed orders that have not been deleted. */
  synchronized List<String> orders() {
    return List.copyOf(orders.keySet());
  }

  /** Names all that is wrong in the articles, the read model and the list of open orders. */
  synchronized List<String> differences(
      Map<String, Stock> articles, Map<String, Status> readModel, List<String> open) {
    List<String> wrong = new ArrayList<>(compare("the stock", stock, articles));
    wrong.addAll(compare("the read model", orders, readModel));
    open.forEach(order -> wrong.add(order + " is still listed as open"));
    return wrong;
  }

  private static <T> List<String> compare(String what, Map<String, T> due, Map<String, T> found) {
    return Stream.concat(due.keySet().stream(), found.keySet().stream())
        .distinct()
        .sorted()
        .filter(key -> !Objects.equals(due.get(key), found.get(key)))
        .map(
            key ->
                "%s has %s for %s instead of %s"
                    .formatted(
                        what,
                        Objects.toString(found.get(key), "nothing"),
                        key,
                        Objects.toString(due.get(key), "nothing")))
        .toList();
  }

  synchronized void report(ObjectNode line) {
    ObjectNode closed = line.putObject("orders");
    totals.forEach((status, count) -> closed.put(status.name().toLowerCase(Locale.ROOT), count));
  }
}

package org.raftactors.statements;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Row;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;

/** Accounts that keep each accepted booking as a numbered row, and decline debits above a limit. */
record Ledger(long limit) implements DiskMachine<Ledger.Book, Ledger.After, Ledger.Lines> {

  /** Adds cents to an account, or takes them. A debit can name an account that gets the money. */
  record Book(String account, long cents, Optional<String> payee, String memo) {}

  record Line(String account, long number, long cents, long balance) {}

  record After(Optional<Line> line) {} // This query lists a partition's next lines.

  record Lines(List<Line> all) {
    Optional<After> next() {
      return all.stream().reduce((a, b) -> b).map(last -> new After(Optional.of(last)));
    }
  }

  static final Codec<Line> LINE = Codec.of(Line.class);
  static final Codecs<Book, After, Lines> CODECS =
      new Codecs<>(
              CborCodec.evolving(Book.class),
              CborCodec.evolving(After.class),
              CborCodec.evolving(Lines.class))
          .withKeys(Book::account);

  private static final RowRange LINES = RowRange.withPrefix("line/");
  private static final int PAGE = 100;

  /** Answers with the new line, or with no line if the booking is declined. */
  @Override
  public Lines apply(ApplyContext context, Book book, DiskState state) {
    Rows rows = state.of(book.account());
    if (book.cents() == 0) {
      tidy(rows, book.memo());
      return new Lines(List.of());
    }
    Line last = rows.get("last", LINE).orElse(new Line(book.account(), 0, 0, 0));
    long balance = Math.addExact(last.balance(), book.cents());
    if (balance < 0 || book.cents() < -limit || (book.cents() > 0 && book.payee().isPresent())) {
      return new Lines(List.of());
    }
    Line line = new Line(book.account(), last.number() + 1, book.cents(), balance);
    rows.put(nameOf(line), LINE, line);
    rows.put("last", LINE, line);
    book.payee()
        .ifPresent(to -> rows.send(to, new Book(to, -book.cents(), Optional.empty(), book.memo())));
    return new Lines(List.of(line));
  }

  /** A booking without an amount changes rows as its memo says. */
  private static void tidy(Rows rows, String memo) {
    switch (memo) {
      case "erase" -> rows.deleteRange(RowRange.all());
      case "drop the first" -> rows.delete(rows.scan(LINES, 1).get(0).name());
      case "keep the first" -> rows.deleteRange(LINES.after(rows.scan(LINES, 1).get(0).name()));
      default -> rows.put(memo, String.class, "no line");
    }
  }

  @Override
  public Lines query(After after, DiskState state) {
    List<Row> page = new ArrayList<>();
    Line last = after.line().orElse(null);
    if (last != null) {
      page.addAll(state.of(last.account()).scan(LINES.after(nameOf(last)), PAGE));
    }
    for (String key : last == null ? state.keys(PAGE) : state.keysAfter(last.account(), PAGE)) {
      if (page.size() < PAGE) {
        page.addAll(state.of(key).scan(LINES, PAGE)); // Fewer keys than that have no line.
      }
    }
    return new Lines(page.stream().map(row -> row.value(LINE)).toList());
  }

  private static String nameOf(Line line) {
    return String.format(Locale.ROOT, "line/%019d", line.number());
  }
}

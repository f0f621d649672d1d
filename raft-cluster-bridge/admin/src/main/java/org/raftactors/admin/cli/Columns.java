package org.raftactors.admin.cli;

import java.util.List;
import java.util.stream.IntStream;
import org.raftactors.internal.support.monitoring.ShellWord;

/** Lays out tables for the terminal. */
final class Columns {

  private Columns() {}

  /** Pads the cells. Those from one column to another hold numbers, which end below one another. */
  static List<String> aligned(List<List<String>> rows, int firstNumber, int lastNumber) {
    List<Integer> widths =
        IntStream.range(0, rows.get(0).size())
            .mapToObj(i -> rows.stream().mapToInt(row -> row.get(i).length()).max().orElse(0))
            .toList();
    return rows.stream()
        .map(
            row -> {
              StringBuilder line = new StringBuilder();
              for (int i = 0; i < row.size(); i++) {
                String blanks = " ".repeat(widths.get(i) - row.get(i).length());
                boolean number = i >= firstNumber && i <= lastNumber;
                line.append(number ? blanks + row.get(i) : row.get(i) + blanks).append("  ");
              }
              return line.toString().stripTrailing();
            })
        .toList();
  }

  /** Returns the cell for a key or a name, which has quotation marks only if it needs them. */
  static String key(String key) {
    return ShellWord.of(key);
  }
}

package io.balsa.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A table of text, with columns as wide as their widest cell. */
final class Table {
  private static final String GAP = "  ";

  private final List<List<String>> rows = new ArrayList<>();
  private final int[] widths;

  /** Starts with a row of titles. */
  Table(String... titles) {
    rows.add(List.of(titles));
    widths = new int[titles.length];
  }

  /** The same table with further columns, which each row must fill with {@link #extendRow}. */
  Table with(String... more) {
    return new Table(Stream.concat(rows.get(0).stream(), Stream.of(more)).toArray(String[]::new));
  }

  /** Appends cells to the last row. */
  void extendRow(List<String> cells) {
    rows.get(rows.size() - 1).addAll(cells);
  }

  /** Adds a row; one cell for each title. */
  void row(Object... cells) {
    List<String> row = new ArrayList<>();
    for (Object cell : cells) {
      row.add(String.valueOf(cell));
    }
    rows.add(row);
  }

  /**
   * One line for each row since the last call, without spaces at the end. Columns never get
   * narrower, so that long output can be printed in parts.
   */
  List<String> lines() {
    int columns = widths.length;
    for (List<String> row : rows) {
      for (int i = 0; i < columns; i++) {
        widths[i] = Math.max(widths[i], row.get(i).length());
      }
    }
    List<String> lines = new ArrayList<>();
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < columns; i++) {
        line.append(row.get(i)).append(" ".repeat(widths[i] - row.get(i).length())).append(GAP);
      }
      lines.add(line.toString().stripTrailing());
    }
    rows.clear();
    return lines;
  }
}

package io.balsa.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A table of text, with columns as wide as their widest cell. */
final class Table {
  private static final String GAP = "  ";
  // A longer cell overflows its column, so that one large value does not pad all later rows.
  private static final int WIDTH_MAX = 500;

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
   * One line for each row since the last call, without padding at the end. Columns never get
   * narrower, so that long output can be printed in parts.
   */
  List<String> lines() {
    int columns = widths.length;
    for (List<String> row : rows) {
      for (int i = 0; i < columns; i++) {
        int width = row.get(i).length();
        widths[i] = width > WIDTH_MAX ? widths[i] : Math.max(widths[i], width);
      }
    }
    List<String> lines = new ArrayList<>();
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      int end = 0;
      for (int i = 0; i < columns; i++) {
        String cell = row.get(i);
        line.append(cell);
        end = cell.isEmpty() ? end : line.length();
        line.append(" ".repeat(Math.max(0, widths[i] - cell.length()))).append(GAP);
      }
      lines.add(line.substring(0, end));
    }
    rows.clear();
    return lines;
  }
}

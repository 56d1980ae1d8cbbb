package io.balsa.engine.membership;

import io.balsa.data.MalformedException;
import io.balsa.data.Text;
import java.util.List;

/**
 * Formats and parses one line of the small membership text files in the data directory. A line is a
 * keyword followed by hexadecimal numbers, such as {@code nonce 00000000000000ff}.
 */
public record NoteLine(String word, List<Long> numbers) {
  /** Formats a line. */
  public static String write(String word, long... numbers) {
    StringBuilder text = new StringBuilder(word);
    for (long number : numbers) {
      text.append(Text.format(" %016x", number));
    }
    return text.toString();
  }

  /** Reads what {@link #write} wrote. */
  public static NoteLine read(String text) throws MalformedException {
    List<String> words = List.of(text.split(" ", -1));
    try {
      return new NoteLine(
          words.get(0),
          words.stream().skip(1).map(word -> Long.parseUnsignedLong(word, 16)).toList());
    } catch (NumberFormatException e) {
      throw unknown(text);
    }
  }

  public static MalformedException unknown(String text) {
    return new MalformedException("unknown line: " + text);
  }

  public boolean is(String expected, int count) {
    return word.equals(expected) && numbers.size() == count;
  }

  public long number(int index) {
    return numbers.get(index);
  }
}

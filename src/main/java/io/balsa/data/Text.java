package io.balsa.data;

import java.util.Locale;

/** Text that is the same under every locale. */
public final class Text {
  private Text() {}

  /**
   * As {@link String#formatted}, with ASCII digits and a decimal point. The default locale may have
   * other digits, which neither files, nor other members, nor scripts can read.
   */
  public static String format(String pattern, Object... values) {
    return String.format(Locale.ROOT, pattern, values);
  }
}

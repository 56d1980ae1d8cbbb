package io.balsa.names;

import java.util.List;
import java.util.Optional;

/**
 * Recognizes misspelt names of settings and commands. A typo is one letter that was added, dropped
 * or changed, or two neighbours that were swapped.
 */
public final class Typos {
  private static final int SHORT_WORD = 3; // With dashes. Many words begin with the same letter.

  private Typos() {}

  /**
   * Returns the candidate that {@code word} probably misspells: the only one that begins with it,
   * or the one that differs least.
   */
  public static Optional<String> nearest(String word, List<String> candidates) {
    List<String> longer = candidates.stream().filter(each -> each.startsWith(word)).toList();
    if (longer.size() == 1 && word.length() > SHORT_WORD) {
      return Optional.of(longer.get(0));
    }
    String best = null;
    int fewest = Math.max(2, word.length() / 3) + 1;
    for (String candidate : candidates) {
      // The word may be a user's text of any length, and counting takes a step for each letter.
      boolean isFar = Math.abs(word.length() - candidate.length()) >= fewest;
      int typos = isFar ? fewest : count(word, candidate);
      if (typos < fewest) {
        fewest = typos;
        best = candidate;
      }
    }
    return Optional.ofNullable(best);
  }

  /** Returns the number of typos between two words: their optimal string alignment distance. */
  public static int count(String typed, String name) {
    // The typos between the first i letters of one word and the first j letters of the other.
    int[][] typos = new int[typed.length() + 1][name.length() + 1];
    for (int i = 0; i <= typed.length(); i++) {
      for (int j = 0; j <= name.length(); j++) {
        if (i == 0 || j == 0) {
          typos[i][j] = i + j;
          continue;
        }
        int changed = typos[i - 1][j - 1] + (typed.charAt(i - 1) == name.charAt(j - 1) ? 0 : 1);
        int addedOrDropped = Math.min(typos[i - 1][j], typos[i][j - 1]) + 1;
        typos[i][j] = Math.min(changed, addedOrDropped);
        if (i > 1 && j > 1 && isSwap(typed, i - 2, name, j - 2)) {
          typos[i][j] = Math.min(typos[i][j], typos[i - 2][j - 2] + 1);
        }
      }
    }
    return typos[typed.length()][name.length()];
  }

  private static boolean isSwap(String typed, int i, String name, int j) {
    return typed.charAt(i) == name.charAt(j + 1) && typed.charAt(i + 1) == name.charAt(j);
  }
}

package io.balsa.data;

import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The rule for the names that operators give to members and clusters: they stand in lists, URLs,
 * log lines and the identity file, and are the same wherever one is taken.
 */
public final class Names {
  /** The longest name. */
  public static final int CHARACTERS_MAX = 128;

  private static final int NODE_CHARACTERS_MAX = 253; // Of a DNS name, and a Kubernetes node.
  private static final String CHARACTERS =
      " characters without spaces, control characters, commas, slashes and equals signs";

  /** The rule in words, to stand behind "must be" or "expected". */
  public static final String RULE = "1 to " + CHARACTERS_MAX + CHARACTERS;

  /** The same for the name of a node. */
  public static final String NODE_RULE = "1 to " + NODE_CHARACTERS_MAX + CHARACTERS;

  private Names() {}

  /** Whether {@code text} can be a name. */
  public static boolean isName(String text) {
    return isName(text, CHARACTERS_MAX);
  }

  /** Whether {@code text} can be the name of a node. */
  public static boolean isNodeName(String text) {
    return isName(text, NODE_CHARACTERS_MAX);
  }

  private static boolean isName(String text, int charactersMax) {
    boolean isGood = !text.isEmpty() && text.length() <= charactersMax;
    for (int at = 0; isGood && at < text.length(); ) { // No stream: each request for a lock asks.
      int c = text.codePointAt(at);
      isGood = isAllowed(c);
      at += Character.charCount(c);
    }
    return isGood;
  }

  /**
   * Finds a member by its id in hexadecimal, or by its name.
   *
   * @param members by id
   * @param name the name of a member; empty where it has none yet
   * @return the id
   */
  public static <M> Optional<Long> find(
      Map<Long, M> members, Function<M, String> name, String idOrName) {
    Optional<Long> sameId =
        members.keySet().stream().filter(id -> Long.toHexString(id).equals(idOrName)).findFirst();
    return sameId.isPresent() || idOrName.isEmpty()
        ? sameId
        : members.keySet().stream()
            .filter(id -> name.apply(members.get(id)).equals(idOrName))
            .findFirst();
  }

  private static boolean isAllowed(int c) {
    boolean separates = c == ',' || c == '=' || c == '/';
    // Half a surrogate pair, and what decoders put in place of bytes that are no text.
    boolean broken = Character.getType(c) == Character.SURROGATE || c == '\uFFFD';
    return !separates
        && !broken
        && !Character.isISOControl(c)
        && !Character.isWhitespace(c)
        && !Character.isSpaceChar(c);
  }
}

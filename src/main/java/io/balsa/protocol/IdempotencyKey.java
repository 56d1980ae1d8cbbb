package io.balsa.protocol;

import io.balsa.mvcc.command.Once;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import java.util.List;

/**
 * The header {@code Idempotency-Key: "<lease>-<sequence>"}, over HTTP and on the event bus: a write
 * takes effect once however often it is sent, see {@link Once}. The lease is in lower-case
 * hexadecimal, the sequence in decimal; the quotes, those of a string in a structured field (RFC
 * 9651), may be missing.
 */
public final class IdempotencyKey {
  private static final CharSequence NAME = HttpHeaders.createOptimized("Idempotency-Key");

  private IdempotencyKey() {}

  /** The name of the write; null for none. */
  public static Once of(MultiMap headers) {
    if (!headers.contains(NAME)) {
      return null;
    }
    List<String> lines = headers.getAll(NAME);
    if (lines.size() > 1) {
      throw invalid("given more than once");
    }
    return parse(lines.get(0));
  }

  /** Reads a value of the header. */
  static Once parse(String value) {
    String text = value.strip();
    boolean quoted = text.length() > 1 && text.startsWith("\"") && text.endsWith("\"");
    String bare = quoted ? text.substring(1, text.length() - 1) : text;
    int hyphen = bare.indexOf('-');
    if (hyphen < 0) {
      throw invalid(
          "found " + Problem.quote(text) + ", expected a lease and a number as in \"7f-1\"");
    }
    return new Once(
        HexId.parse(bare.substring(0, hyphen), NAME + ": lease"),
        Fields.wholeNumber(NAME + ": sequence", bare.substring(hyphen + 1), 1, Long.MAX_VALUE));
  }

  /** Refuses the key of a request that writes no keys. */
  public static ProblemException misplaced(Once once) {
    return invalid(
        "found on a request that writes no key: "
            + once
            + ", expected with PUT and DELETE of keys, a transaction that may write, or a machine's command");
  }

  private static ProblemException invalid(String detail) {
    return ProblemException.invalid(NAME + ": " + detail);
  }
}

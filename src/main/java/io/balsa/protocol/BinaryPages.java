package io.balsa.protocol;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Defines the binary encoding of a range's pages over HTTP, and how a client requests it.
 *
 * <p>The Java client names the media type in {@code Accept}. The parameters of that type replace
 * the page size in the query, and may exceed its limits. For example:
 *
 * <pre>
 * GET /v1/kv?prefix=a&amp;limit=1000&amp;maxBytes=1048576
 * Accept: application/vnd.balsa.page+protobuf;limit=16384;maxBytes=8388608, application/json;q=0.9
 * </pre>
 *
 * <p>Members before 0.10.0 ignore the header, and send the query's smaller page as JSON. The client
 * therefore needs no second request for them, and never has to parse a large page as JSON.
 *
 * <p>A page is the following protobuf message, whose items are those of etcd's API. The revision is
 * never 0 and always comes last, so that a reader notices a page that was cut off between items.
 *
 * <pre>
 * message Page {
 *   repeated mvccpb.KeyValue items = 1;
 *   string next = 2;
 *   int64 count = 3;
 *   int64 revision = 4;
 * }
 * </pre>
 */
public final class BinaryPages {
  public static final String MEDIA_TYPE = "application/vnd.balsa.page+protobuf";

  /** The most items of a binary page. A member lowers a larger limit to this number. */
  public static final int ITEMS_MAX = 16_384;

  // The field numbers of a page.
  public static final int ITEMS = 1;
  public static final int NEXT = 2;
  public static final int COUNT = 3;
  public static final int REVISION = 4;

  private static final String LIMIT = "limit";

  private BinaryPages() {}

  /** Returns the value of the {@code Accept} header that requests a binary page of this size. */
  public static String accept(int limit, long maxBytes) {
    String size = ";" + LIMIT + "=" + limit + ";" + RangePage.MAX_BYTES + "=" + maxBytes;
    return MEDIA_TYPE + size + ", application/json;q=0.9";
  }

  /** Returns whether a {@code Content-Type}, which may be null, is that of a binary page. */
  public static boolean isMediaType(String contentType) {
    return contentType != null && contentType.split(";", 2)[0].strip().equalsIgnoreCase(MEDIA_TYPE);
  }

  /**
   * Returns the read for a binary page, or empty if the response must be JSON. JSON is the default,
   * and also wins if the client gives the binary type a quality below 1.
   *
   * @param accept the request's {@code Accept} header; null if it has none
   * @throws ProblemException if a size in the header is not a positive number
   */
  public static Optional<PageRead> negotiate(String accept, PageRead query) {
    for (String type : accept == null ? new String[0] : accept.split(",", -1)) {
      if (isMediaType(type)) {
        Map<String, String> parameters = parameters(type);
        if (parameters.getOrDefault("q", "1").startsWith("1")) {
          long limit = Math.min(size(parameters, LIMIT, query.limit()), ITEMS_MAX);
          long maxBytes = size(parameters, RangePage.MAX_BYTES, query.maxBytes());
          return Optional.of(query.withSize((int) limit, maxBytes));
        }
      }
    }
    return Optional.empty();
  }

  /** Returns the parameters of a media type by their names in lower case. */
  private static Map<String, String> parameters(String type) {
    Map<String, String> parameters = new HashMap<>();
    for (String parameter : type.split(";", -1)) {
      String[] nameAndValue = parameter.split("=", 2);
      if (nameAndValue.length == 2) {
        parameters.put(
            nameAndValue[0].strip().toLowerCase(Locale.ROOT),
            nameAndValue[1].strip().replace("\"", ""));
      }
    }
    return parameters;
  }

  private static long size(Map<String, String> parameters, String name, long otherwise) {
    String text = parameters.get(name.toLowerCase(Locale.ROOT));
    return text == null
        ? otherwise
        : Fields.wholeNumber("Accept: " + name, text, 1, Long.MAX_VALUE);
  }
}

package io.balsa.protocol;

import java.util.Map;
import java.util.TreeMap;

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
 * <p>If a proxy drops the header, the member sends the query's smaller page as JSON. The client
 * therefore never has to parse a large page as JSON.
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
   * Returns the read for a binary page.
   *
   * @param parameters those of the media type in the request's {@code Accept} header
   * @throws ProblemException if a size among them is not a positive number
   */
  public static PageRead resize(PageRead query, Map<String, String> parameters) {
    Map<String, String> sizes = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    sizes.putAll(parameters);
    long limit = Math.min(size(sizes, LIMIT, query.limit()), ITEMS_MAX);
    return query.withSize((int) limit, size(sizes, RangePage.MAX_BYTES, query.maxBytes()));
  }

  private static long size(Map<String, String> sizes, String name, long otherwise) {
    String text = sizes.get(name);
    return text == null
        ? otherwise
        : Fields.wholeNumber("Accept: " + name, text, 1, Long.MAX_VALUE);
  }
}

package io.balsa.protocol;

import io.balsa.engine.request.Request;

/**
 * A client's request for one page of a range, after its fields have been checked.
 *
 * @param limit the most items of the page
 * @param maxBytes the most bytes of keys and values, unless the page has a single item
 */
public record PageRead(
    RangePage page, int limit, long maxBytes, boolean keysOnly, boolean isSerializable) {

  /** Returns the request for the replica. */
  public Request.Read request() {
    return new Request.Read(page.read(limit, keysOnly), isSerializable, null, maxBytes);
  }

  /** Returns the same read with another page size. */
  PageRead withSize(int otherLimit, long otherMaxBytes) {
    return new PageRead(page, otherLimit, otherMaxBytes, keysOnly, isSerializable);
  }
}

package io.balsa.protocol;

import io.balsa.data.Bytes;
import io.balsa.engine.request.Reply;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;

/**
 * One page of the keys with a prefix. All pages of a range show the store at the revision of the
 * first.
 *
 * @param after where the page before ended; null for the first page
 * @param revision to read at, 0 for now
 */
public record RangePage(Bytes prefix, PageToken after, long revision) {
  /** The field that bounds the keys and values of a page with more than one item. */
  public static final String MAX_BYTES = "maxBytes";

  /**
   * The page that a client asks for.
   *
   * @param after the token of the page before, null for the first page
   * @param asked the revision that the client names, 0 for none
   * @throws ProblemException if the token is none of this prefix, or of another revision
   */
  public static RangePage of(Bytes prefix, String after, long asked) {
    if (after == null) {
      return new RangePage(prefix, null, asked);
    }
    PageToken token = PageToken.decode(after, prefix);
    if (asked != 0 && asked != token.revision()) {
      throw ProblemException.invalid(
          "revision: found " + asked + ", expected that of the first page: " + token.revision());
    }
    return new RangePage(prefix, token, token.revision());
  }

  /**
   * Returns the read of this page. Only the first page counts the range: the token has its count.
   */
  public Op.Range read(long limit, boolean keysOnly) {
    KeyRange whole = KeyRange.prefix(prefix);
    if (after == null) {
      return Op.Range.of(whole, revision, limit, keysOnly);
    }
    KeyRange rest = new KeyRange(after.last().append(0), whole.end());
    return Op.Range.uncounted(rest, revision, limit, keysOnly);
  }

  /** The revision that all pages show. */
  public long revision(Reply.Done read) {
    return revision > 0 ? revision : read.revision();
  }

  /** The count of the whole range. */
  public long count(OpResult.Ranged page) {
    return after == null ? page.count() : after.count();
  }

  /** Returns the token with which a client asks for the keys after this page's last key. */
  public String nextToken(Reply.Done read, Bytes lastKey) {
    long count = count((OpResult.Ranged) read.result());
    return new PageToken(revision(read), count, prefix, lastKey).encode();
  }
}

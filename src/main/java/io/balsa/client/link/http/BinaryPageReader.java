package io.balsa.client.link.http;

import io.balsa.client.KeyValue;
import io.balsa.client.RangeResult;
import io.balsa.data.MalformedException;
import io.balsa.data.ProtoReader;
import io.balsa.protocol.BinaryPages;
import io.balsa.protocol.ItemProto;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Decodes a page in the encoding of {@link BinaryPages}, and skips fields that it does not know.
 */
final class BinaryPageReader {
  private BinaryPageReader() {}

  /**
   * Decodes a whole response body.
   *
   * @throws IllegalArgumentException if the page is incomplete or malformed
   */
  static RangeResult read(Buffer body) {
    try {
      return page(BufferInput.reader(body, 0));
    } catch (MalformedException e) {
      throw new IllegalArgumentException("binary page: " + e.getMessage(), e);
    }
  }

  private static RangeResult page(ProtoReader<Buffer> page) throws MalformedException {
    List<KeyValue> items = new ArrayList<>();
    String next = null;
    long count = 0;
    long revision = 0;
    while (page.next()) {
      page.check(revision == 0, "bytes follow the revision");
      switch (page.field()) {
        case BinaryPages.ITEMS -> items.add(keyValue(ItemProto.read(page.message())));
        case BinaryPages.NEXT -> next = page.text();
        case BinaryPages.COUNT -> count = page.number();
        case BinaryPages.REVISION -> revision = page.number();
        default -> {}
      }
    }
    page.check(revision > 0, "the page ends without a positive revision");
    page.check(count >= items.size(), "the count is less than the number of items");
    return new RangeResult(revision, count, items, next);
  }

  private static KeyValue keyValue(ItemProto.Item<Buffer> item) {
    return new KeyValue(
        item.key(),
        item.value() == null ? Buffer.buffer(0) : item.value(),
        item.createRevision(),
        item.modRevision(),
        item.version(),
        item.lease());
  }
}

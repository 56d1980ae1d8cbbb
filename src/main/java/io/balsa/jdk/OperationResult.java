package io.balsa.jdk;

import java.util.List;

/**
 * The result of one operation of a transaction.
 *
 * @param count the number of keys that a deletion removed, or that a read matched regardless of its
 *     limit; 0 for a put
 * @param items the items of a read, in key order; empty for a write
 */
public record OperationResult(long count, List<Item> items) {
  /** Copies the list. */
  public OperationResult {
    items = List.copyOf(items);
  }

  static OperationResult of(io.balsa.client.OperationResult result) {
    return new OperationResult(
        result.kind().equals("delete") ? result.deleted() : result.count(),
        result.items().stream().map(Item::new).toList());
  }
}

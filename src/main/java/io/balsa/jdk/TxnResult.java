package io.balsa.jdk;

import java.util.List;

/**
 * The result of a transaction.
 *
 * @param succeeded whether all conditions held
 * @param revision the store's revision after the transaction
 * @param results one for each executed operation, in order
 */
public record TxnResult(boolean succeeded, long revision, List<OperationResult> results) {
  /** Copies the list. */
  public TxnResult {
    results = List.copyOf(results);
  }

  static TxnResult of(io.balsa.client.TxnResult result) {
    return new TxnResult(
        result.succeeded(),
        result.revision(),
        result.results().stream().map(OperationResult::of).toList());
  }
}

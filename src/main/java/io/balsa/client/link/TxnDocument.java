package io.balsa.client.link;

import io.balsa.client.Condition;
import io.balsa.client.Operation;
import io.balsa.client.Txn;
import io.balsa.protocol.TxnJson;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * Builds the request of a transaction. Unlike {@link Txn#toJson}, it leaves keys and values as
 * buffers, so that each link can choose their encoding.
 */
final class TxnDocument {
  private TxnDocument() {}

  static JsonObject of(Txn txn) {
    JsonArray conditions = new JsonArray();
    for (Condition each : txn.getConditions()) {
      conditions.add(TxnJson.condition(each.key(), each.target(), each.op(), each.operand()));
    }
    return TxnJson.txn(conditions, of(txn.getThen()), of(txn.getOtherwise()));
  }

  private static JsonArray of(List<Operation> operations) {
    JsonArray array = new JsonArray();
    for (Operation each : operations) {
      JsonObject nested = each.txn() == null ? null : of(each.txn());
      array.add(
          TxnJson.operation(
              each.kind(),
              each.key(),
              each.prefix(),
              each.value(),
              each.leaseId(),
              each.limit(),
              nested));
    }
    return array;
  }
}

package io.balsa.client;

import io.vertx.codegen.annotations.DataObject;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * An atomic transaction: executes one list of operations if all conditions hold, and another list
 * otherwise.
 */
@DataObject
public class Txn {
  private final List<Condition> conditions;
  private final List<Operation> then;
  private final List<Operation> otherwise;

  /** Creates an empty transaction. */
  public Txn() {
    conditions = new ArrayList<>();
    then = new ArrayList<>();
    otherwise = new ArrayList<>();
  }

  /** Creates a copy of {@code other}. */
  public Txn(Txn other) {
    conditions = new ArrayList<>(other.conditions);
    then = new ArrayList<>(other.then);
    otherwise = new ArrayList<>(other.otherwise);
  }

  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public Txn(JsonObject json) {
    conditions = JsonBytes.list(json, "compare", Condition::new);
    then = JsonBytes.list(json, "then", Operation::new);
    otherwise = JsonBytes.list(json, "else", Operation::new);
  }

  /** Adds a condition. All conditions must hold. */
  public Txn when(Condition condition) {
    conditions.add(condition);
    return this;
  }

  /** Adds an operation to execute if all conditions hold. */
  public Txn then(Operation operation) {
    then.add(operation);
    return this;
  }

  /** Adds an operation to execute if any condition does not hold. */
  public Txn otherwise(Operation operation) {
    otherwise.add(operation);
    return this;
  }

  /** Returns an immutable copy of the conditions. */
  public List<Condition> getConditions() {
    return List.copyOf(conditions);
  }

  /** Returns an immutable copy of the operations to execute if all conditions hold. */
  public List<Operation> getThen() {
    return List.copyOf(then);
  }

  /** Returns an immutable copy of the operations to execute if any condition does not hold. */
  public List<Operation> getOtherwise() {
    return List.copyOf(otherwise);
  }

  /** Returns whether neither branch contains a write, including in nested transactions. */
  public boolean isReadOnly() {
    return Stream.concat(then.stream(), otherwise.stream())
        .allMatch(
            operation ->
                operation.txn() == null
                    ? operation.kind().equals("get")
                    : operation.txn().isReadOnly());
  }

  /** Returns the JSON form, as in the HTTP API. */
  public JsonObject toJson() {
    return new JsonObject()
        .put("compare", JsonBytes.array(conditions, Condition::toJson))
        .put("then", JsonBytes.array(then, Operation::toJson))
        .put("else", JsonBytes.array(otherwise, Operation::toJson));
  }
}

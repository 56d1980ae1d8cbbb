package io.balsa.jdk;

import java.util.stream.Stream;

/**
 * A transaction: if all its conditions hold, it executes one list of operations, and otherwise
 * another. Its writes are atomic and share one revision.
 *
 * <pre>{@code
 * balsa.txn(new Txn().when(Condition.missing("owner")).then(Operation.put("owner", "me")))
 * }</pre>
 */
public final class Txn {
  private final io.balsa.client.Txn txn = new io.balsa.client.Txn();

  /** Creates a transaction without conditions or operations. */
  public Txn() {}

  /** Adds conditions. */
  public Txn when(Condition... conditions) {
    Stream.of(conditions).map(Condition::toClient).forEach(txn::when);
    return this;
  }

  /** Adds operations to execute if all conditions hold. */
  public Txn then(Operation... operations) {
    Stream.of(operations).map(Operation::toClient).forEach(txn::then);
    return this;
  }

  /** Adds operations to execute if any condition fails. */
  public Txn otherwise(Operation... operations) {
    Stream.of(operations).map(Operation::toClient).forEach(txn::otherwise);
    return this;
  }

  io.balsa.client.Txn toClient() {
    return new io.balsa.client.Txn(txn);
  }
}

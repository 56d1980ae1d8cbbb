package io.balsa.kit;

import java.util.function.Consumer;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A Spring transaction manager that has no database. Its transactions can be suspended. */
public final class Transactions extends AbstractPlatformTransactionManager {
  private final transient Consumer<String> atEnd;

  /** Ends each transaction by passing "commit" or "rollback" to {@code atEnd}. */
  public Transactions(Consumer<String> atEnd) {
    this.atEnd = atEnd;
  }

  /** Runs the body in a transaction, and then {@code atEnd} as the commit or the rollback. */
  public static void run(Runnable body, Runnable atEnd) {
    new TransactionTemplate(new Transactions(end -> atEnd.run()))
        .executeWithoutResult(status -> body.run());
  }

  @Override
  protected Object doGetTransaction() {
    return new Object();
  }

  @Override
  protected boolean isExistingTransaction(Object transaction) {
    return TransactionSynchronizationManager.isActualTransactionActive();
  }

  @Override
  protected void doBegin(Object transaction, TransactionDefinition definition) {}

  @Override
  protected Object doSuspend(Object transaction) {
    return transaction;
  }

  @Override
  protected void doResume(Object transaction, Object suspended) {}

  @Override
  protected void doCommit(DefaultTransactionStatus status) {
    atEnd.accept("commit");
  }

  @Override
  protected void doRollback(DefaultTransactionStatus status) {
    atEnd.accept("rollback");
  }
}

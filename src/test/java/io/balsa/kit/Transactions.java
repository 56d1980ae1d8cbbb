package io.balsa.kit;

import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs code in a Spring transaction that has no database. */
public final class Transactions extends AbstractPlatformTransactionManager {
  private final transient Runnable atEnd;

  private Transactions(Runnable atEnd) {
    this.atEnd = atEnd;
  }

  /** Runs the body, and then {@code atEnd} as the commit or the rollback. */
  public static void run(Runnable body, Runnable atEnd) {
    new TransactionTemplate(new Transactions(atEnd)).executeWithoutResult(status -> body.run());
  }

  @Override
  protected Object doGetTransaction() {
    return new Object();
  }

  @Override
  protected void doBegin(Object transaction, TransactionDefinition definition) {}

  @Override
  protected void doCommit(DefaultTransactionStatus status) {
    atEnd.run();
  }

  @Override
  protected void doRollback(DefaultTransactionStatus status) {
    atEnd.run();
  }
}

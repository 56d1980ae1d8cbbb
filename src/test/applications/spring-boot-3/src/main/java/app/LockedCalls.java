package app;

import org.springframework.integration.transaction.PseudoTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import io.balsa.jdk.BalsaStore;
import io.balsa.spring.BalsaLockRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.stereotype.Component;

/**
 * Compiles only if {@code executeLocked} has its generic signatures in Spring Integration 6.5. It
 * also checks that the shaded jar sees the application's transactions.
 */
@Component
record LockedCalls(BalsaLockRegistry locks, LockRegistry byInterface, BalsaStore balsa) {
  void check() throws InterruptedException, TimeoutException {
    Duration wait = Duration.ofMinutes(1);
    String plain = locks.executeLocked("order", () -> "a");
    String timed = locks.executeLocked("order", wait, () -> "b");
    StringBuilder calls = new StringBuilder(plain + timed);
    locks.executeLocked(
        "order",
        () -> {
          calls.append("c");
        });
    locks.executeLocked(
        "order",
        wait,
        () -> {
          calls.append("d");
        });
    try {
      locks.executeLocked(
          "order",
          () -> {
            fail();
          });
    } catch (IOException e) {
      calls.append(e.getMessage());
    }
    int holds = byInterface.executeLocked("order", () -> locks.obtain("order").holdCount());
    Checks.expect(calls.append(holds), "^abcde1$");
    checkTransaction();
  }

  private void checkTransaction() {
    new TransactionTemplate(new PseudoTransactionManager())
        .executeWithoutResult(
            status -> {
              balsa.lock("stock").run(hold -> {});
              Checks.expect(balsa.list("balsa/lock/stock/").size(), "^1$");
            });
    Checks.expect(balsa.list("balsa/lock/stock/").size(), "^0$");
  }

  private static void fail() throws IOException {
    throw new IOException("e");
  }
}

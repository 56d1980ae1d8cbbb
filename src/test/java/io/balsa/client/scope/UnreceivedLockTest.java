package io.balsa.client.scope;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaLock;
import io.balsa.client.LockOptions;
import io.balsa.client.RangeOptions;
import io.balsa.junit5.BalsaEndpoint;
import io.balsa.junit5.BalsaExtension;
import io.balsa.kit.LogLines;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the warning about a lock of the Vert.x API that nobody can release. */
@Tag("extended")
@ExtendWith(BalsaExtension.class)
class UnreceivedLockTest {
  private static final LockOptions HOUR = new LockOptions().setTtlSeconds(3_600);

  @Test
  void aLockThatNobodyHasReceivedIsLoggedOnceAndStaysHeld(BalsaEndpoint balsa) {
    BalsaClient client = balsa.client();
    try (LogLines log = LogLines.of(LeakDetector.class.getPackage())) {
      BalsaLock kept = await(client.lock("kept", HOUR));
      BalsaLock first = await(client.lock("late", HOUR));
      assertThat(giveUpBehindAnEarlierStep(client)).isInstanceOf(TimeoutException.class);
      await(first.unlock());
      awaitWarning(log, "late");
      await(client.permit("permit", 1, HOUR).mapEmpty());
      await(client.election("leader").campaign(Buffer.buffer("me"), HOUR).mapEmpty());
      awaitWarning(log, "permit");
      awaitWarning(log, "leader");

      assertThat(log.find("WARN")).hasSize(3);
      assertThat(
              await(client.range(new RangeOptions().setPrefix(Buffer.buffer("balsa/lock/late/"))))
                  .items())
          .hasSize(1);
      await(kept.unlock());
    }
  }

  private static Throwable giveUpBehindAnEarlierStep(BalsaClient client) {
    Future<BalsaLock> chain =
        client
            .get("settings")
            .compose(settings -> client.lock("late", HOUR))
            .timeout(50, TimeUnit.MILLISECONDS);
    return await(chain.transform(outcome -> Future.succeededFuture(outcome.cause())));
  }

  private static void awaitWarning(LogLines log, String name) {
    until(
        "the lock " + name + " is collected",
        () -> {
          System.gc();
          return log.count("WARN", "unreachable", "name=" + name) == 1;
        });
  }
}

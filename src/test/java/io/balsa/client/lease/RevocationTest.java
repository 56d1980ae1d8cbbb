package io.balsa.client.lease;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.MemberSettings;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.vertx.core.Vertx;
import java.lang.ref.WeakReference;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what a pending revocation retains. The simulator would keep cancelled timers. */
class RevocationTest {
  @TempVertx private static Vertx vertx;

  private static WeakReference<KeptLease> expireInAnHour(BalsaClient client) {
    KeptLease lease = (KeptLease) await(client.lease(3_600));
    lease.expireAfter(3_600_000);
    return new WeakReference<>(lease);
  }

  @Test
  void theTimerOfADelayDoesNotRetainTheLease() {
    String url = Ports.freeUrl();
    try (BalsaMember member =
        BalsaMember.startTemporary(new MemberSettings().listenClientUrls(url))) {
      member.put("ready", "yes");
      BalsaClient client =
          BalsaClient.create(vertx, new BalsaClientOptions().setEndpoints(List.of(url)));

      WeakReference<KeptLease> lease = expireInAnHour(client);

      until(
          "the lease is collected",
          () -> {
            System.gc();
            return lease.refersTo(null);
          });
      await(client.close());
    }
  }
}

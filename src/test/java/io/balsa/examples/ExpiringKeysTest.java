package io.balsa.examples;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.lease.Leases;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.ClientSettings;
import io.balsa.jdk.Lease;
import io.balsa.jdk.MemberSettings;
import io.balsa.kit.LogLines;
import io.balsa.kit.Ports;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Runs the way in which {@code docs/java.md} writes an expiring key. */
class ExpiringKeysTest {
  private static void putExpiring(BalsaStore balsa, String key, String value, Duration lifetime) {
    Lease lease = balsa.lease(lifetime);
    lease.expireAfter(lifetime); // Before the put, so that a failed put leaves no lease behind.
    balsa.put(key, value, lease);
  }

  @Test
  void aKeyOutlivesItsClientAndExpiresWithoutAWarning() {
    String url = Ports.freeUrl();
    try (LogLines log = LogLines.of(Leases.class.getPackage());
        BalsaMember member =
            BalsaMember.startTemporary(new MemberSettings().listenClientUrls(url))) {
      try (BalsaStore client = BalsaStore.connect(new ClientSettings().endpoints(url))) {
        putExpiring(client, "seen/long", "1", Duration.ofHours(1).plusNanos(1));
        putExpiring(client, "seen/short", "1", Duration.ofSeconds(2));
      }

      until("the short-lived key expires", () -> member.get("seen/short").isEmpty());
      assertThat(member.get("seen/long")).isPresent();
      assertThat(log.find("WARN")).isEmpty();
    }
  }
}

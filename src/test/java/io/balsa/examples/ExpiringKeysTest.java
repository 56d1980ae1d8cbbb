package io.balsa.examples;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.ClientSettings;
import io.balsa.jdk.Lease;
import io.balsa.jdk.MemberSettings;
import io.balsa.kit.Ports;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Runs the way in which {@code docs/java.md} writes an expiring key. */
class ExpiringKeysTest {
  private static void putExpiring(BalsaStore balsa, String key, String value, Duration lifetime) {
    balsa.put(key, value, lifetime);
  }

  @Test
  void aKeyOutlivesItsClientAndExpires() {
    String url = Ports.freeUrl();
    try (BalsaMember member =
        BalsaMember.startTemporary(new MemberSettings().listenClientUrls(url))) {
      try (BalsaStore client = BalsaStore.connect(new ClientSettings().endpoints(url))) {
        putExpiring(client, "seen/long", "1", Duration.ofHours(1).plusNanos(1));
        putExpiring(client, "seen/short", "1", Duration.ofSeconds(2));
      }

      until("the short-lived key expires", () -> member.get("seen/short").isEmpty());
      assertThat(member.get("seen/long")).isPresent();
    }
  }

  @Test
  void aDelayAboveALeasesTimeToLiveIsRefusedAndChangesNothing() {
    try (BalsaMember member = BalsaMember.startTemporary()) {
      Lease lease = member.lease(Duration.ofSeconds(10));
      member.put("invitation", "open", lease);

      assertThatThrownBy(() -> lease.expireAfter(Duration.ofHours(1)))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContainingAll("PT1H", "PT10S", "put(key, value, ttl)");

      assertThat(member.get("invitation")).isPresent();
      lease.expireAfter(Duration.ofSeconds(10));
    }
  }
}

package io.balsa.examples;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.RefusedException;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.ClientSettings;
import io.balsa.jdk.Item;
import io.balsa.jdk.Lease;
import io.balsa.jdk.MemberSettings;
import io.balsa.kit.Await;
import io.balsa.kit.Ports;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Runs the ways in which {@code docs/java.md} writes an expiring key. */
class ExpiringKeysTest {
  private static void putExpiring(BalsaStore balsa, String key, String value, Duration lifetime) {
    balsa.put(key, value, lifetime);
  }

  private static void remindDaily(BalsaStore balsa, String user, Consumer<String> remind) {
    if (balsa.putIfMissing("reminded/" + user, "", Duration.ofDays(1))) {
      remind.accept(user);
    }
  }

  @Test
  void aUserIsRemindedOnce() {
    try (BalsaMember member = BalsaMember.startTemporary()) {
      List<String> reminded = new ArrayList<>();

      List.of("ann", "bob", "ann").forEach(user -> remindDaily(member, user, reminded::add));

      assertThat(reminded).containsExactly("ann", "bob");
    }
  }

  @Test
  void onlyAnExistingKeyMakesAPutIfMissingReturnFalse() {
    Duration hour = Duration.ofHours(1);
    try (BalsaMember member = BalsaMember.startTemporary()) {
      assertThat(member.putIfMissing("k", new byte[] {1}, hour)).isTrue();
      Item first = member.get("k").orElseThrow();

      assertThat(member.putIfMissingAsync("k", "second", hour.plus(hour)))
          .succeedsWithin(Await.LIMIT)
          .isEqualTo(false);

      assertThat(first.leaseId()).isPresent();
      assertThat(member.get("k")).hasValue(first);
      assertThatThrownBy(() -> member.putIfMissing("large", new byte[2 << 20], hour))
          .isInstanceOf(RefusedException.class);
      assertThatThrownBy(() -> member.putIfMissing("k", "v", Duration.ZERO))
          .isInstanceOf(IllegalArgumentException.class);
    }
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

package io.balsa.examples;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cli.Console;
import io.balsa.client.RefusedException;
import io.balsa.client.ValueChange.Removal;
import io.balsa.client.ValueEntry.Bad;
import io.balsa.client.ValueEntry.Good;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.MemberSettings;
import io.balsa.jdk.Scope;
import io.balsa.jdk.SharedValue;
import io.balsa.jdk.SharedValues;
import io.balsa.kit.Ports;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The examples of {@code docs/guides.md} that no other test runs. */
class GuidesTest {
  @Test
  void aSoleCandidateLeads() {
    try (BalsaMember balsa = BalsaMember.startTemporary()) {
      balsa.election("importer").whileLeading("web-1", Scope::awaitCancellation);
      until(() -> balsa.election("importer").leader().isPresent());
    }
  }

  record Tuning(int batchSize, boolean isPaused) {}

  @Test
  void typedSettingsFollowAnUpdateAndAnEdit() {
    String url = Ports.freeUrl();
    try (BalsaMember balsa =
        BalsaMember.startTemporary(new MemberSettings().listenClientUrls(url))) {
      AtomicReference<Tuning> current = new AtomicReference<>();

      SharedValue<Tuning> tuning = balsa.value("tuning", Tuning.class, new Tuning(100, false));
      tuning.observe(current::set);
      tuning.update(old -> new Tuning(old.batchSize(), true));

      until(() -> current.get().equals(new Tuning(100, true)));
      Console.run("put", "--merge", "tuning", "{\"batchSize\": 500}", "--endpoints", url);
      until(() -> current.get().equals(new Tuning(500, true)));
    }
  }

  record Quota(int perMinute) {
    static final Quota BLOCKED = new Quota(0);
  }

  @Test
  void eachTenantHasItsQuotaAndABadOneIsBlocked() {
    String url = Ports.freeUrl();
    try (BalsaMember balsa =
        BalsaMember.startTemporary(new MemberSettings().listenClientUrls(url))) {
      Map<String, Quota> quotas = new ConcurrentHashMap<>();
      balsa.put("tenants/initech", "{\"perMinute\": \"many\"}");

      SharedValues<Quota> tenants = balsa.values("tenants/", Quota.class, new Quota(100));
      tenants.observe(
          change -> {
            switch (change) {
              case Good<Quota> good -> quotas.put(good.name(), good.value());
              case Bad<Quota> bad -> quotas.putIfAbsent(bad.name(), Quota.BLOCKED);
              case Removal<Quota> removal -> quotas.remove(removal.name());
            }
          });
      tenants.update("acme", old -> new Quota(old.perMinute() * 5));

      until(() -> quotas.equals(Map.of("acme", new Quota(500), "initech", Quota.BLOCKED)));
      tenants.remove("initech");
      Console.run("put", "--merge", "tenants/acme", "{\"perMinute\": 7}", "--endpoints", url);
      until(() -> quotas.equals(Map.of("acme", new Quota(7))));
    }
  }

  @Test
  void aUserGetsABurstAndThenTheRate() {
    try (BalsaMember balsa =
        BalsaMember.startTemporary(new MemberSettings().addMachine(new RateLimit()))) {
      long start = System.nanoTime();

      long allowed =
          Stream.generate(() -> balsa.machine(RateLimit.TYPE).submit(new RateLimit.Call("ada")))
              .limit(100)
              .filter(isAllowed -> isAllowed)
              .count();

      long millis = Duration.ofNanos(System.nanoTime() - start).toMillis();
      assertThat(allowed).isBetween(50L, 51 + millis / 100);
      assertThat(balsa.machine(RateLimit.TYPE).submit(new RateLimit.Call("bob"))).isTrue();
    }
  }

  @Test
  void aShowIsNotOverbooked() {
    try (BalsaMember balsa =
        BalsaMember.startTemporary(new MemberSettings().addMachine(new Seats()))) {
      int left = balsa.machine(Seats.TYPE).submit(new Seats.Book("hamlet", 60));

      assertThat(left).isEqualTo(40);
      assertThatThrownBy(() -> balsa.machine(Seats.TYPE).submit(new Seats.Book("hamlet", 41)))
          .isInstanceOf(RefusedException.class)
          .hasMessage("not enough seats for hamlet");
      assertThatThrownBy(() -> balsa.machine(Seats.TYPE).submit(new Seats.Book("hamlet", -500)))
          .hasMessage("book at least one seat");
    }
  }
}

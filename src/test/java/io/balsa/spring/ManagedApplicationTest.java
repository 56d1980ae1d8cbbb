package io.balsa.spring;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.MemberSettings;
import io.balsa.kit.Ports;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.health.contributor.HealthIndicator;

/** Tests a Spring application that embeds a real managed member. */
@Tag("extended")
class ManagedApplicationTest {
  @TempDir private Path directory;

  @Test
  void startsWhileItsMemberWaitsAndTakesTrafficOnceTheClusterIsFounded() {
    String own = Ports.freeUrl();
    String other = Ports.freeUrl();
    MemberSettings peer =
        new MemberSettings()
            .managed(own, other)
            .dataDir(directory.resolve("peer"))
            .listenPeerUrl(other)
            .listenClientUrls("none")
            .set("min-instances", 2)
            .set("found", LocalDate.now(ZoneOffset.UTC).plusDays(1));
    Contexts.member(directory.resolve("own"))
        .withPropertyValues(
            "balsa.member.membership=managed",
            "balsa.member.listen-peer-urls=" + own,
            "balsa.member.seeds=" + own + "," + other,
            "balsa.member.min-instances=2")
        .run(
            context -> {
              AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
              ApplicationAvailability availability = context.getBean(ApplicationAvailability.class);
              HealthIndicator indicator = context.getBean(HealthIndicator.class);
              assertThat(availability.getReadinessState())
                  .isEqualTo(ReadinessState.REFUSING_TRAFFIC);
              assertThat(indicator.health().getStatus()).hasToString("DOWN");
              assertThat(indicator.health().getDetails().get("error")).asString().contains("found");

              try (BalsaMember second = BalsaMember.start(peer)) {
                until(() -> availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC);

                assertThat(indicator.health().getStatus()).hasToString("UP");
                context.getBean(BalsaStore.class).put("key", "value");
                assertThat(second.get("key")).isPresent();
              }
            });
  }
}

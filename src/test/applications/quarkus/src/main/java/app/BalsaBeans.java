package app;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.MemberSettings;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.ShutdownDelayInitiatedEvent;
import io.quarkus.runtime.Startup;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;

@Singleton
class BalsaBeans {
  private volatile boolean wasReady;

  @Produces
  @ApplicationScoped
  @Startup
  BalsaMember start() {
    BalsaMember balsa = BalsaMember.start(settings());
    balsa.ended().whenComplete((removed, failure) -> Quarkus.asyncExit(1));
    return balsa;
  }

  @Produces
  @Readiness
  HealthCheck readiness(BalsaMember balsa) {
    return () -> {
      if (!wasReady && balsa.status().notReadyReasons().isEmpty()) {
        wasReady = true;
      }
      return HealthCheckResponse.named("balsa").status(wasReady).build();
    };
  }

  void announce(@Observes ShutdownDelayInitiatedEvent event, BalsaMember balsa) {
    balsa.announceStop();
  }

  void stop(@Disposes BalsaMember balsa) {
    balsa.close();
  }

  private static MemberSettings settings() {
    return App.settings("127.0.0.1");
  }
}

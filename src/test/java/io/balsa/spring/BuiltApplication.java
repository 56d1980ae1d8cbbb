package io.balsa.spring;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Item;
import io.balsa.jdk.Mirror;
import io.balsa.jdk.Routine;
import io.balsa.jdk.Scope;
import io.balsa.jdk.Subscription;
import io.balsa.jdk.Watch;
import java.time.Duration;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.health.registry.HealthContributorRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/**
 * The Spring application that the tests of Spring's build steps process and run. It prints its
 * state and exits.
 */
@EnableAutoConfiguration
@Import(BuiltApplication.Guides.class)
final class BuiltApplication {
  public static void main(String[] arguments) {
    try (ConfigurableApplicationContext context =
        SpringApplication.run(BuiltApplication.class, arguments)) {
      System.out.println(
          "readiness=" + context.getBean(ApplicationAvailability.class).getReadinessState());
      HealthContributorRegistry health = context.getBean(HealthContributorRegistry.class);
      System.out.println("hasHealth=" + (health.getContributor("balsa") != null));
    }
  }

  /** Returns a member that never becomes ready. */
  @Bean
  @ConditionalOnProperty("app.own-member")
  BalsaMember balsaMember() {
    return new BalsaMember() {};
  }

  /** Declares the beans that the manual's guides show. */
  @ConditionalOnProperty("app.guides")
  static final class Guides {
    @Bean
    Routine billing(BalsaStore balsa) {
      return balsa.job("billing", Duration.ofDays(1)).schedule(run -> {});
    }

    @Bean
    Routine importer(BalsaStore balsa) {
      return balsa.election("importer").whileLeading("web-1", Scope::awaitCancellation);
    }

    @Bean
    Subscription leaders(BalsaStore balsa) {
      return balsa.election("importer").observe(leader -> {});
    }

    @Bean
    Subscription orders(BalsaStore balsa) {
      return balsa.watch(Watch.prefix("orders/"), event -> {});
    }

    @Bean
    Mirror settings(BalsaStore balsa) {
      Mirror settings = balsa.mirror("settings/");
      System.out.println(
          "colour=" + settings.get("settings/colour").map(Item::text).orElse("blue"));
      return settings;
    }
  }
}

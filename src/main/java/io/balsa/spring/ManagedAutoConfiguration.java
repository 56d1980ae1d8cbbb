package io.balsa.spring;

import io.balsa.jdk.BalsaMember;
import java.util.function.Supplier;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.util.function.SingletonSupplier;

/**
 * Makes the application's readiness wait for its member, if that is managed. The bean methods
 * decide this, because AOT processing evaluates a condition with the properties of the build.
 */
@AutoConfiguration(
    after = BalsaAutoConfiguration.class,
    before = ApplicationAvailabilityAutoConfiguration.class)
@ConditionalOnProperty(BalsaProperties.SWITCH)
@ConditionalOnSingleCandidate(BalsaMember.class)
final class ManagedAutoConfiguration {
  /** Null unless the member is managed. The provider leaves any other lazy member unstarted. */
  @Bean
  @Lazy(false) // It must not miss the time in which the member was ready.
  MemberReadiness balsaReadiness(ObjectProvider<BalsaMember> members, Environment environment) {
    BalsaProperties properties = new BalsaProperties(environment);
    if (!properties.isManaged()) {
      return null;
    }
    BalsaMember member = members.getObject();
    MemberReadiness readiness = new MemberReadiness(properties.isHealthStrict()).follow(member);
    member.ended().whenComplete((none, failure) -> readiness.close());
    return readiness;
  }

  /** The provider avoids a cycle: the member's machines may depend on this bean. */
  @Bean
  @ConditionalOnMissingBean(ApplicationAvailability.class)
  ApplicationAvailabilityBean applicationAvailability(
      ObjectProvider<MemberReadiness> readiness, Environment environment) {
    if (!new BalsaProperties(environment).isManaged()) {
      return new ApplicationAvailabilityBean();
    }
    Supplier<MemberReadiness> bean = SingletonSupplier.of(readiness::getObject);
    return new MemberAvailability(() -> bean.get().isReady());
  }
}

package io.balsa.spring;

import io.balsa.jdk.BalsaMember;
import java.util.function.Supplier;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.function.SingletonSupplier;

/** Makes the application's readiness wait for its managed member. */
@AutoConfiguration(
    after = BalsaAutoConfiguration.class,
    before = ApplicationAvailabilityAutoConfiguration.class)
@ConditionalOnProperty(BalsaProperties.SWITCH)
@Conditional(ManagedAutoConfiguration.OnManaged.class)
@ConditionalOnSingleCandidate(BalsaMember.class)
final class ManagedAutoConfiguration {
  @Bean
  @Lazy(false) // It must not miss the time in which the member was ready.
  MemberReadiness balsaReadiness(BalsaMember member, Environment environment) {
    MemberReadiness readiness =
        new MemberReadiness(new BalsaProperties(environment).isHealthStrict()).follow(member);
    member.ended().whenComplete((none, failure) -> readiness.close());
    return readiness;
  }

  /** The provider avoids a cycle: the member's machines may depend on this bean. */
  @Bean
  @ConditionalOnMissingBean(ApplicationAvailability.class)
  MemberAvailability applicationAvailability(ObjectProvider<MemberReadiness> readiness) {
    Supplier<MemberReadiness> bean = SingletonSupplier.of(readiness::getObject);
    return new MemberAvailability(() -> bean.get().isReady());
  }

  static final class OnManaged extends SpringBootCondition {
    @Override
    public ConditionOutcome getMatchOutcome(
        ConditionContext context, AnnotatedTypeMetadata metadata) {
      return new ConditionOutcome(
          new BalsaProperties(context.getEnvironment()).isManaged(),
          "needs " + BalsaProperties.SWITCH + "=member and balsa.member.membership=managed");
    }
  }
}

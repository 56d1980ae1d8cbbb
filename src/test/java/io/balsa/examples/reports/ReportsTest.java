package io.balsa.examples.reports;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.examples.reports.ReportsApplication.Reports;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.TestStore;
import io.balsa.shedlock.BalsaLockProvider;
import java.time.Duration;
import java.time.Instant;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.annotation.DirtiesContext.ClassMode;

@Tag("extended")
@DirtiesContext(classMode = ClassMode.AFTER_EACH_TEST_METHOD)
@SpringBootTest(properties = "balsa.autoconfigure=temporary")
class ReportsTest {
  @TestConfiguration
  static class OnTestStore {
    @Bean
    TestStore testStore() {
      return TestStore.start(Instant.parse("2027-01-01T00:00:00Z"));
    }

    @Bean
    BalsaStore balsa(TestStore store) {
      return store.connect("application");
    }
  }

  @Test
  void reportsEachNight(@Autowired TestStore store, @Autowired Reports reports) {
    store.advance(Duration.ofDays(7));

    assertThat(reports.written()).hasSize(7);
  }

  @Test
  void mailsOnlyOnceTheLockOfACrashedRivalIsOver(
      @Autowired TestStore store, @Autowired Reports reports) {
    BalsaStore rival = store.connect("rival");
    var mail = new LockConfiguration(Instant.now(), "mail", Duration.ofMinutes(30), Duration.ZERO);
    assertThat(new BalsaLockProvider(rival).lock(mail)).isPresent();
    store.crash(rival);

    store.advance(Duration.ofMinutes(29));
    reports.mail();
    assertThat(reports.mailings()).isZero();

    store.advance(Duration.ofMinutes(1));
    reports.mail();
    reports.mail(); // Within lockAtLeastFor.
    assertThat(reports.mailings()).isEqualTo(1);

    store.advance(Duration.ofMinutes(10));
    reports.mail();
    assertThat(reports.mailings()).isEqualTo(2);
  }

  @Test
  void theContextClosesAfterItsInstanceHasCrashed(
      @Autowired TestStore store, @Autowired BalsaStore balsa, @Autowired Reports reports) {
    store.crash(balsa);
    store.advance(Duration.ofDays(1));

    assertThat(reports.written()).isEmpty();
  }
}

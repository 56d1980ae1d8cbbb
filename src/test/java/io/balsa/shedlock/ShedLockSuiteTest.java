package io.balsa.shedlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.MemberSettings;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** Runs ShedLock's own provider tests against Balsa, without overriding any. */
@Tag("extended")
class ShedLockSuiteTest extends AbstractExtensibleLockProviderIntegrationTest {
  private static BalsaMember member;

  private final BalsaLockProvider provider = new BalsaLockProvider(member);

  @BeforeAll
  static void start() {
    // Leases last at least 30 s, so none expires while a slow machine acquires a lock of 2 ms.
    member = BalsaMember.startTemporary(new MemberSettings().set("election-timeout", 20_000));
  }

  @AfterAll
  static void stop() {
    member.close();
  }

  @Override
  protected ExtensibleLockProvider getLockProvider() {
    return provider;
  }

  @Override
  protected void assertLocked(String name) {
    assertThat(new BalsaLockProvider(member).lock(lockConfig(name))).isEmpty();
  }

  @Override
  protected void assertUnlocked(String name) {
    Optional<SimpleLock> lock = provider.lock(lockConfig(name));
    assertThat(lock).isPresent();
    lock.orElseThrow().unlock();
  }
}

package io.balsa.shedlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Allocated;
import io.balsa.shedlock.OpenLocks.OpenLock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class OpenLocksTest {
  private final OpenLocks locks = new OpenLocks();
  private final long startNanos = System.nanoTime();

  private OpenLock add(String name, int hoursLeft) {
    OpenLock lock = new OpenLock(name, startNanos + Duration.ofHours(hoursLeft).toNanos());
    locks.add(lock);
    return lock;
  }

  @Test
  void onlyLocksThatAreNeitherRemovedNorExpiredStayOpen() {
    OpenLock late = add("a", 2);
    OpenLock early = add("b", 1);
    OpenLock removed = add("c", 1);
    add("expired", -1);

    locks.remove(removed);

    assertThat(locks.awaitNone(Duration.ZERO)).containsExactlyInAnyOrder(early, late);
  }

  /** A program that never unlocks, and has a new name for each task, keeps many locks open. */
  @Test
  void addingALockDoesNotVisitTheOthers() throws Exception {
    for (int i = 0; i < 2_000; i++) {
      add("task" + i, 1);
    }

    assertThat(Allocated.bytes(() -> add("another", 2))).isLessThan(2_000);
  }
}

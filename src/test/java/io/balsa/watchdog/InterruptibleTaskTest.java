package io.balsa.watchdog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class InterruptibleTaskTest {
  private final InterruptibleTask task = InterruptibleTask.begin();

  /** Requests the interrupt from another thread, and returns the helper's step. */
  private Runnable requestInterrupt() {
    List<Runnable> steps = new ArrayList<>();
    CompletableFuture.runAsync(() -> task.interrupt(steps::add), step -> new Thread(step).start())
        .join();
    return steps.get(0);
  }

  @Test
  void aLateInterruptDoesNotReachTheNextTask() {
    Runnable helper = requestInterrupt();
    assertThat(task.end()).isFalse();

    helper.run();

    assertThat(Thread.interrupted()).isFalse();
  }

  @Test
  void theEndClearsAnInterruptThatTheTaskHasIgnored() {
    requestInterrupt().run();

    assertThat(task.end()).isFalse();
    assertThat(Thread.interrupted()).isFalse();
  }

  @Test
  void theEndReportsAnInterruptThatTheTaskHasConsumed() {
    requestInterrupt().run();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(task.end()).isTrue();
  }
}

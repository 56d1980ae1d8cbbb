package io.balsa.jdk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** {@code AotRecipesTest} and {@code AotCachesTest} test the training in JVMs that record. */
class AotTrainingTest {
  @Test
  void doesNothingOutsideARecordingJvm() {
    assertThat(AotTraining.runIfRecording()).isFalse();
  }
}

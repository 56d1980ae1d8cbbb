package io.balsa.member;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class MachineClockTest {
  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs the /proc of Linux")
  void isOneClockFromTheStartOfTheMachineOn() {
    assertThat(MachineClock.name())
        .matches("[0-9a-f-]{36}( time:\\[\\d+])?")
        .isEqualTo(MachineClock.name());
  }
}

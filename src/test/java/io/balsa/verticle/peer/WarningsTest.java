package io.balsa.verticle.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.LogLines;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class WarningsTest {
  private long nanos;
  private final LogLines log = LogLines.of(Warnings.class.getPackage());
  private final Warnings warnings =
      new Warnings(LoggerFactory.getLogger(Warnings.class), () -> nanos);

  @AfterEach
  void leaveTheLog() {
    log.close();
  }

  @Test
  void warnsOnceOfAProblemThatLasts() {
    warnings.warn("a", "a is refused");
    nanos += TimeUnit.DAYS.toNanos(1);
    warnings.warn("a", "a is refused");

    assertThat(log.find("")).containsExactly("WARN a is refused", "DEBUG a is refused");
  }

  @Test
  void forgetsOnlyTheProblemsOfThatPeer() {
    warnings.warn("a", "a is refused");
    warnings.warn("b", "b is refused");

    warnings.forget("a");
    warnings.warn("a", "a is refused");
    warnings.warn("b", "b is refused");

    assertThat(log.find("WARN"))
        .containsExactly("WARN a is refused", "WARN b is refused", "WARN a is refused");
  }

  @Test
  void warnsOfAFlappingPeerThreeTimesAnHour() {
    for (int minute = 0; minute < 120; minute++) {
      warnings.warn("a", "a is refused");
      warnings.forget("a");
      nanos += TimeUnit.MINUTES.toNanos(1);
    }

    assertThat(log.count("WARN")).isEqualTo(6);
  }

  @Test
  void warnsInTheNextHourIfTheFlappingEndedInAProblemThatLasts() {
    for (int flap = 0; flap < 10; flap++) {
      warnings.forget("a");
      warnings.warn("a", "a is refused");
    }

    nanos += TimeUnit.HOURS.toNanos(1);
    warnings.warn("a", "a is refused");

    assertThat(log.count("WARN")).isEqualTo(4);
  }
}

package io.balsa.cluster;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.Hold;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * The application of {@link YearTest}. It writes keys and contends for one lock, and prints each
 * outcome as a line for the {@link YearJournal}. It never touches the members.
 */
final class YearApplication {
  // The long form measures pauses, and so needs frequent calls. They slow down instances that
  // start.
  private static final Duration PAUSE = Duration.ofMillis(Boolean.getBoolean("timed") ? 40 : 150);

  private final BalsaMember balsa;
  private final String run = Long.toHexString(System.nanoTime());

  private YearApplication(BalsaMember balsa) {
    this.balsa = balsa;
  }

  /** Takes the arguments of a {@link FleetApplication}. */
  public static void main(String[] arguments) throws IOException {
    FleetApplication host = FleetApplication.start(arguments);
    YearApplication application = new YearApplication(host.balsa());
    host.repeat(PAUSE, application::write);
    host.repeat(PAUSE, application::hold);
  }

  private void write(long count) {
    String key = "year/" + run + "/" + count;
    long begin = System.nanoTime();
    long revision = balsa.put(key, key);
    System.out.println("put " + begin + " " + System.nanoTime() + " " + revision + " " + key);
  }

  /** Prints a span only if the holder had not been told of a loss by its end. */
  private void hold(long count) {
    balsa
        .lock("year", Duration.ofSeconds(4))
        .tryRun(
            Duration.ofSeconds(1),
            (Hold hold) -> {
              long begin = System.nanoTime();
              LockSupport.parkNanos(PAUSE.toNanos());
              long end = System.nanoTime();
              if (hold.isHeld()) {
                System.out.println(
                    "held " + begin + " " + end + " " + hold.fencingToken() + " " + count);
              }
            });
  }
}

package io.balsa.cluster;

import io.balsa.client.BalsaException;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.Hold;
import io.balsa.jdk.MemberSettings;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;

/**
 * The application of {@link YearTest}, on {@code balsa-shaded}. It writes keys and contends for one
 * lock, and prints each outcome as a line for the {@link YearJournal}. It never touches the
 * members.
 */
final class YearApplication {
  private static final long PAUSE_NANOS = 40_000_000;

  private final BalsaMember balsa;
  private final String run = Long.toHexString(System.nanoTime());
  private volatile boolean isStopping;

  private YearApplication(BalsaMember balsa) {
    this.balsa = balsa;
  }

  /** Takes the file with the settings of all instances, and those of its host as name=value. */
  public static void main(String[] arguments) throws IOException {
    Properties all = new Properties();
    try (Reader file = Files.newBufferedReader(Path.of(arguments[0]))) {
      all.load(file);
    }
    all.load(new StringReader(String.join("\n", List.of(arguments).subList(1, arguments.length))));
    MemberSettings settings = new MemberSettings();
    all.stringPropertyNames().forEach(name -> settings.set(name, all.getProperty(name)));
    new YearApplication(BalsaMember.start(settings)).run();
  }

  private void run() {
    Runtime.getRuntime().addShutdownHook(new Thread(this::stop));
    balsa.ended().whenComplete((none, failure) -> System.out.println("ended " + failure));
    repeat(this::write);
    repeat(this::hold);
  }

  private void stop() {
    isStopping = true;
    balsa.close();
  }

  private void repeat(LongConsumer call) {
    new Thread(
            () -> {
              for (long count = 0; !isStopping; count++) {
                long begin = System.nanoTime();
                try {
                  call.accept(count);
                } catch (BalsaException e) {
                  System.out.println("failed " + begin + " " + System.nanoTime() + " " + e);
                }
                LockSupport.parkNanos(PAUSE_NANOS);
              }
            })
        .start();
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
              LockSupport.parkNanos(PAUSE_NANOS);
              long end = System.nanoTime();
              if (hold.isHeld()) {
                System.out.println(
                    "held " + begin + " " + end + " " + hold.fencingToken() + " " + count);
              }
            });
  }
}

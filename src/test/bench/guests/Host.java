import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs one instance of a benchmark application that embeds a member. It reads one command from each
 * line of its input, and responds with a line that begins with "done". It exits at the first failed
 * call.
 */
@SuppressWarnings("DefaultPackage")
final class Host {
  /** The embedded system. Each method prepares a blocking call that is then repeated. */
  interface Guest {
    Callable<?> lockAndUnlock(String name);

    Callable<?> put(String key, byte[] value) throws Exception;
  }

  /**
   * The number, directory and ports of an instance.
   *
   * @param ports the ports of all instances, three for each
   */
  record Place(int instance, Path directory, List<Integer> ports) {
    String address(int ofInstance, int port) {
      return "127.0.0.1:" + ports.get(3 * ofInstance + port);
    }
  }

  private Host() {}

  /** Takes the system, the instance's number, its directory, and the ports of all instances. */
  public static void main(String[] arguments) {
    try {
      List<Integer> ports = Stream.of(arguments).skip(3).map(Integer::valueOf).toList();
      Place place = new Place(Integer.parseInt(arguments[1]), Path.of(arguments[2]), ports);
      Guest guest =
          arguments[0].equals("zookeeper") ? ZooKeeperGuest.start(place) : BalsaGuest.start(place);
      guest.lockAndUnlock("first" + place.instance()).call();
      System.out.println("done");
      serve(guest, place);
    } catch (Exception e) {
      System.out.println("failed: " + e);
    }
    Runtime.getRuntime().halt(1);
  }

  /**
   * Executes the commands on standard input. A line is either "memory", or an operation followed by
   * its thread count, its duration and its pause, both in milliseconds.
   */
  private static void serve(Guest guest, Place place) throws Exception {
    BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      String[] words = line.split(" ", -1);
      if (words[0].equals("memory")) {
        ManagementFactory.getMemoryMXBean().gc();
        System.out.printf(
            "done %d %d%n",
            ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed(),
            ManagementFactory.getClassLoadingMXBean().getLoadedClassCount());
        continue;
      }
      List<Callable<?>> calls = new ArrayList<>();
      for (int thread = 0; thread < Integer.parseInt(words[1]); thread++) {
        String own = place.instance() + "-" + thread;
        calls.add(
            switch (words[0]) {
              case "put" -> guest.put("key" + own, new byte[256]);
              case "lock" -> guest.lockAndUnlock("lock" + own);
              case "contend" -> guest.lockAndUnlock("contended");
              default -> throw new IllegalArgumentException("no operation " + words[0]);
            });
      }
      run(calls, Long.parseLong(words[2]), Long.parseLong(words[3]));
    }
  }

  /** Prints the number of calls, and the nanoseconds that they took together. */
  private static void run(List<Callable<?>> calls, long millis, long pauseMillis) throws Exception {
    long beginNanos = System.nanoTime();
    long endNanos = beginNanos + TimeUnit.MILLISECONDS.toNanos(millis);
    ExecutorService threads = Executors.newFixedThreadPool(calls.size());
    List<Future<Long>> counts =
        calls.stream()
            .map(call -> threads.submit(() -> repeat(call, endNanos, pauseMillis)))
            .toList();
    long total = 0;
    for (Future<Long> count : counts) {
      total += count.get();
    }
    System.out.printf("done %d %d%n", total, System.nanoTime() - beginNanos);
    threads.shutdown();
  }

  private static long repeat(Callable<?> call, long endNanos, long pauseMillis) throws Exception {
    long count = 0;
    for (; System.nanoTime() - endNanos < 0; count++) {
      call.call();
      TimeUnit.MILLISECONDS.sleep(pauseMillis);
    }
    return count;
  }
}

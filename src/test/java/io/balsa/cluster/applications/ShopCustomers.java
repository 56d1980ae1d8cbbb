package io.balsa.cluster.applications;

import static io.balsa.kit.Await.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.Answer;
import io.balsa.cluster.ClientPort;
import io.balsa.cluster.artifacts.MavenProject.Program;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Writes to the Vert.x sample without a break, and records the acknowledged keys. Each instance
 * gets orders, which it stores with its Rx client, payments, which it stores over the event bus,
 * and invoices, which it numbers under a lock on virtual threads. The sample's program {@code
 * Checkout} places further orders with an Rx client over HTTP.
 */
final class ShopCustomers implements AutoCloseable {
  static final List<String> PREFIXES = List.of("orders/", "payments/", "invoices/");

  private static final int WRITES_AS_PROOF = 5;

  private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(10);
  private final List<ScheduledFuture<?>> writers = new ArrayList<>();
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final Map<String, Integer> failed = new ConcurrentHashMap<>();
  private final AtomicLong ids = new AtomicLong();
  private final Program checkout;
  private final PrintStream checkoutInput;

  ShopCustomers(Path project, List<ShopInstance> instances) throws IOException {
    List<String> words = new ArrayList<>(List.of("-cp", "target/shop.jar", "app.Checkout"));
    instances.forEach(instance -> words.add(instance.clientUrl()));
    checkout = ShopInstance.java(project, words);
    checkoutInput = new PrintStream(checkout.process().getOutputStream(), true, UTF_8);
    repeat(50, () -> checkoutInput.println("tea"));
    for (ShopInstance instance : instances) {
      repeat(5, () -> write(instance, instance.web(), "orders/", "/tea"));
      repeat(5, () -> write(instance, instance.web(), "payments/", ""));
      repeat(20, () -> write(instance, instance.billing(), "invoices/", ""));
    }
  }

  private void repeat(long pauseMillis, Runnable write) {
    writers.add(threads.scheduleWithFixedDelay(write, 0, pauseMillis, TimeUnit.MILLISECONDS));
  }

  private void write(ShopInstance instance, ClientPort port, String prefix, String suffix) {
    if (instance.isStarting()) {
      return; // A platform sends no request to an instance before it is ready.
    }
    String key = prefix + instance.name() + "-" + ids.incrementAndGet();
    Answer answer = port.send("PUT", "/" + key + suffix, null);
    if (answer.status() == 200) {
      acknowledged.add(key);
    } else {
      failed.put(key, answer.status());
    }
  }

  /**
   * Waits until the requests for these keys have ended, and returns the HTTP status of each failed
   * request. The status is 0 if the connection broke.
   */
  Map<String, Integer> failuresAmong(List<String> keys) {
    until(
        "the accepted requests have ended",
        () -> keys.stream().allMatch(key -> acknowledged.contains(key) || failed.containsKey(key)));
    return keys.stream()
        .distinct()
        .filter(failed::containsKey)
        .collect(toMap(key -> key, failed::get));
  }

  /** Waits until the checkout, and all parts of these instances, have stored further writes. */
  void awaitServedBy(List<ShopInstance> instances) {
    for (ShopInstance instance : instances) {
      for (String kind : PREFIXES) {
        String prefix = kind + instance.name();
        awaitMore(prefix, () -> acknowledged.stream().filter(k -> k.startsWith(prefix)).count());
      }
    }
    awaitMore("orders in " + checkout.log(), () -> printed("placed ").size());
  }

  private static void awaitMore(String what, LongSupplier count) {
    long wanted = count.getAsLong() + WRITES_AS_PROOF;
    until("further writes of " + what, () -> count.getAsLong() >= wanted);
  }

  /**
   * Stops writing, and returns all acknowledged keys. Asserts that the checkout has not given up on
   * any order, and that its mirror has shown the instances' orders.
   */
  List<String> finish() throws InterruptedException {
    writers.forEach(writer -> writer.cancel(false));
    threads.shutdown();
    assertThat(threads.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
    List<String> orders = acknowledged.stream().filter(key -> key.startsWith("orders/")).toList();
    until(
        "all orders are seen in " + checkout.log(),
        () -> Set.copyOf(printed("seen ")).containsAll(orders));
    checkoutInput.close();
    assertThat(checkout.output(0)).doesNotContain("cannot show", "Exception");

    List<String> keys = new ArrayList<>(acknowledged);
    keys.addAll(printed("placed "));
    return keys;
  }

  private List<String> printed(String word) {
    return checkout
        .printed()
        .lines()
        .filter(line -> line.startsWith(word))
        .map(line -> line.substring(word.length()))
        .toList();
  }

  @Override
  public void close() {
    threads.shutdownNow();
    checkout.close();
  }
}

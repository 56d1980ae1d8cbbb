package io.balsa.cluster.applications;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.Answer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * Sends commands to the Vert.x sample's warehouse without a break. Each command adds 1 to the stock
 * of an item, so an item's results must be 1, 2, 3 and so on. A customer turns to the next instance
 * only if its connection fails, as a load balancer would. Any other failure is a lost command.
 */
final class WarehouseCustomers implements AutoCloseable {
  private static final int CUSTOMERS = 24;
  private static final int ITEMS = 48;
  private static final int COMMANDS_AS_PROOF = 300;
  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(40); // Beyond the sender's.

  /** A command and its result. */
  record Delivery(String id, String item, long count) {}

  private final List<ShopInstance> instances;
  private final ExecutorService threads = Executors.newFixedThreadPool(CUSTOMERS);
  private final List<CompletableFuture<List<Delivery>>> customers = new ArrayList<>();
  private final AtomicLong ids = new AtomicLong();
  private volatile boolean isFinished;

  WarehouseCustomers(List<ShopInstance> instances) {
    this.instances = instances;
    for (int i = 0; i < CUSTOMERS; i++) {
      customers.add(CompletableFuture.supplyAsync(this::deliverUntilFinished, threads));
    }
  }

  private List<Delivery> deliverUntilFinished() {
    List<Delivery> deliveries = new ArrayList<>();
    while (!isFinished) {
      long number = ids.incrementAndGet();
      deliveries.add(
          deliver("delivery-" + number, "item-" + number / instances.size() % ITEMS, number));
    }
    return deliveries;
  }

  /** Sends a command. The number selects the instance that is tried first. */
  Delivery deliver(String id, String item, long number) {
    String path = "/stock/" + item + "/" + id + "/1";
    for (int i = 0; i < instances.size(); i++) {
      ShopInstance instance = instances.get((int) ((number + i) % instances.size()));
      if (!instance.isStarting()) {
        Answer answer = instance.web().send(REQUEST_LIMIT, "PUT", path, null);
        if (answer.status() != 0) {
          assertThat(answer.status()).as("%s at %s", path, instance.name()).isEqualTo(200);
          return new Delivery(id, item, Long.parseLong(answer.json().getString("result")));
        }
      }
    }
    throw new AssertionError("no instance has answered " + path);
  }

  /** Waits until further commands have got their results. */
  void awaitProgress() {
    long wanted = ids.get() + COMMANDS_AS_PROOF;
    until(
        "further commands are served",
        () -> ids.get() >= wanted || customers.stream().anyMatch(CompletableFuture::isDone));
  }

  /** Stops sending, and returns all commands by their item. Fails if any command has failed. */
  Map<String, List<Delivery>> finish() {
    isFinished = true;
    return customers.stream()
        .flatMap(customer -> customer.orTimeout(3, TimeUnit.MINUTES).join().stream())
        .collect(Collectors.groupingBy(Delivery::item));
  }

  @Override
  public void close() {
    isFinished = true;
    threads.shutdownNow();
  }
}

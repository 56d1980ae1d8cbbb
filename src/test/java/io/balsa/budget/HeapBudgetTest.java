package io.balsa.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.budget.MeasuredMember.Heap;
import io.balsa.kit.Seed;
import io.balsa.kit.TempVertx;
import io.vertx.core.Vertx;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a member's memory budget accounts for the heap that the member really retains. Each
 * load is measured twice: while its requests are in flight, and while nobody reads their responses.
 */
@Tag("extended")
class HeapBudgetTest {
  /** An allowance for client sockets and newly loaded classes, which share the member's heap. */
  private static final long UNBOOKED_BYTES_MAX = 8 << 20;

  // Reservations and heap can change during a measurement, because a member that waits for its disk
  // only appears to have settled.
  private static final long SETTLING_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

  private final Random random = Seed.random(HeapBudgetTest.class);
  private final List<String> exceeded = new ArrayList<>();
  @TempVertx private Vertx vertx;
  @TempDir private Path directory;

  @Test
  void eachChargeCoversItsHeap() {
    measure(shuffled(Loads.oneForEachCharge()));
  }

  /** Takes {@code -Dbudget.count} of the loads whose names match {@code -Dbudget.loads}. */
  @Test
  @Tag("slow")
  void everyRequestOfEveryApiReservesMemory() {
    String names = System.getProperty("budget.loads", ".*");
    List<Load> loads =
        shuffled(Loads.all().stream().filter(load -> load.name().matches(names)).toList());
    measure(loads.subList(0, Math.min(loads.size(), Integer.getInteger("budget.count", 12))));
  }

  private List<Load> shuffled(List<Load> loads) {
    List<Load> copy = new ArrayList<>(loads);
    Collections.shuffle(copy, random);
    return copy;
  }

  private void measure(List<Load> loads) {
    assertThat(loads).isNotEmpty();
    // Each load gets a new member, because state and lock waits outlive their clients.
    for (int i = 0; i < loads.size(); i++) {
      try (MeasuredMember member = new MeasuredMember(vertx, directory.resolve("member" + i))) {
        Contents.fill(member);
        measure(member, loads.get(i));
      }
    }
    assertThat(exceeded).isEmpty();
  }

  private void measure(MeasuredMember member, Load load) {
    Heap before = member.heap();
    try (Flood flood = new Flood(load.count())) {
      if (load.isState()) {
        long booked = member.booked(load.share()::equals);
        load.begin().accept(member, flood);
        compare(member, load + ", stored", flood, before);
        // Some reservations stay below UNBOOKED_BYTES_MAX, so the heap comparison would not notice
        // if they were missing.
        assertThat(member.booked(load.share()::equals))
            .as("%s: the share %s", load, load.share())
            .isGreaterThan(booked);
        return;
      }
      member.stall();
      load.begin().accept(member, flood);
      compare(member, load + ", in flight", flood, before);
      member.resume();
      compare(member, load + ", unread", flood, before);
    }
    member.awaitNoAnswers(load);
  }

  private void compare(MeasuredMember member, String what, Flood flood, Heap before) {
    long start = System.nanoTime();
    Heap now;
    do {
      member.settle(flood);
      now = member.heap();
    } while (now.unbookedSince(before) > UNBOOKED_BYTES_MAX
        && System.nanoTime() - start < SETTLING_NANOS_MAX);
    String result =
        "%s: booked %d KiB, unbooked %d KiB"
            .formatted(
                what, (now.booked() - before.booked()) >> 10, now.unbookedSince(before) >> 10);
    System.out.printf("%s (%d ms)%n", result, (System.nanoTime() - start) / 1_000_000);
    if (now.unbookedSince(before) > UNBOOKED_BYTES_MAX) {
      exceeded.add(result);
      largestClasses().forEach(System.out::println);
    }
  }

  private static List<String> largestClasses() {
    try {
      Object histogram =
          ManagementFactory.getPlatformMBeanServer()
              .invoke(
                  new ObjectName("com.sun.management:type=DiagnosticCommand"),
                  "gcClassHistogram",
                  new Object[] {null},
                  new String[] {String[].class.getName()});
      return histogram.toString().lines().limit(30).toList();
    } catch (JMException e) {
      return List.of("no heap histogram: " + e);
    }
  }
}

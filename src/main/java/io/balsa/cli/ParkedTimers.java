package io.balsa.cli;

import io.balsa.client.KeyValue;
import io.balsa.client.RangeOptions;
import io.balsa.client.RangeResult;
import io.balsa.client.watch.PageReader;
import io.balsa.data.Bytes;
import io.balsa.mvcc.command.MachineKeys;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Reads a state machine's parked timers from the store, sorted by name. A timer is parked when its
 * command has failed, and then waits for an operator to retry or drop it.
 */
final class ParkedTimers {
  private final Cluster cluster;
  private final Bytes reasons;
  private final Bytes commands;

  /**
   * A parked timer, with the reason for its failure.
   *
   * @param command the timer's command, as encoded by the machine's codec
   */
  record Timer(String name, String reason, Buffer command) {}

  ParkedTimers(Cluster cluster, String machine) {
    MachineKeys keys = new MachineKeys(machine);
    this.cluster = cluster;
    this.reasons = keys.parked(Bytes.EMPTY);
    this.commands = keys.parkedCommand(Bytes.EMPTY);
  }

  List<String> names() throws CommandException, InterruptedException {
    List<String> names = new ArrayList<>();
    read(reasons, new RangeOptions().setKeysOnly(true), (name, item) -> names.add(name));
    return names;
  }

  /**
   * Reads all timers at the same revision. Commands may be large, so only one page of them is in
   * memory at a time.
   */
  void forEach(Consumer<Timer> reader) throws CommandException, InterruptedException {
    Map<String, String> byName = new HashMap<>();
    long revision =
        read(reasons, new RangeOptions(), (name, item) -> byName.put(name, item.text()));
    read(
        commands,
        new RangeOptions().setRevision(revision),
        (name, item) -> reader.accept(new Timer(name, byName.get(name), item.value())));
  }

  /**
   * Passes each key with the prefix to the reader, together with its timer's name. Returns the
   * revision of the read.
   */
  private long read(Bytes prefix, RangeOptions range, BiConsumer<String, KeyValue> reader)
      throws CommandException, InterruptedException {
    range.setPrefix(Buffer.buffer(prefix.toArray())).setLimit(RangeOptions.LIMIT_MAX);
    PageReader pages = cluster.commands().pages(range);
    RangeResult page;
    do {
      page = cluster.read(pages::next);
      for (KeyValue item : page.items()) {
        Buffer name = item.key().slice(prefix.length(), item.key().length());
        reader.accept(name.toString(StandardCharsets.UTF_8), item);
      }
    } while (page.next() != null);
    return page.revision();
  }
}

package io.balsa.client.watch;

import io.balsa.client.MirrorStream;
import io.balsa.client.WatchOptions;
import io.balsa.client.WatchStream;
import io.balsa.client.core.AwaitableFuture;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Scheduler;
import io.balsa.client.link.Channel;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Opens a client's watches and tracks them, so that they end when the client is closed or the
 * verticle that reads them is undeployed. This class is thread-safe.
 */
public final class Watches {
  private final Channel channel;
  private final BadValues badValues;
  private final PollingFallback polling;
  // Maps each watch to the hook that ends it when its verticle is undeployed. The map is ordered to
  // keep the simulator deterministic.
  private final Map<ResumingWatch, Scheduler.Pending> open = new LinkedHashMap<>();

  public Watches(Channel channel, BadValues badValues) {
    this.channel = channel;
    this.badValues = badValues;
    this.polling = new PollingFallback(this, channel.scheduler());
  }

  public Channel channel() {
    return channel;
  }

  public BadValues badValues() {
    return badValues;
  }

  /** Implements {@link io.balsa.client.BalsaClient#watch}. */
  public Future<WatchStream> watch(WatchOptions options) {
    return watch(options, reason -> {});
  }

  /**
   * Opens a watch that also reports outages. {@code onLoss} gets the reason once per outage, on the
   * stream's scheduler.
   */
  public Future<WatchStream> watch(WatchOptions options, Consumer<String> onLoss) {
    // The link opens the watch while it handles an event, and delivers no other until that is done.
    return AwaitableFuture.inOwnTaskIfVirtual(admit(options, onLoss, false, null))
        .map(watch -> watch);
  }

  /**
   * Opens the watch of a waiter that can poll instead. If the members have no room, the future or
   * the watch fails with a {@link WatchRefusedException} when the waiter should read again.
   */
  Future<WatchStream> watchOrPoll(WatchOptions options) {
    return admit(options, reason -> {}, false, polling).map(watch -> watch);
  }

  /** Returns whether the members refuse watches, so that waiters must poll. */
  public boolean mustPoll() {
    return polling.mustPoll();
  }

  /**
   * Opens a watch that fails with an {@link UncertainHistoryException} after an outage.
   *
   * @param canPoll whether the watch may also fail as in {@link #watchOrPoll}
   */
  Future<ResumingWatch> inOneHistory(WatchOptions options, boolean canPoll) {
    return admit(options, reason -> {}, true, canPoll ? polling : null);
  }

  private Future<ResumingWatch> admit(
      WatchOptions options,
      Consumer<String> onLoss,
      boolean needsOneHistory,
      PollingFallback fallback) {
    return channel
        .context()
        .admit(() -> begin(new WatchOptions(options), onLoss, needsOneHistory, fallback));
  }

  private Future<ResumingWatch> begin(
      WatchOptions options,
      Consumer<String> onLoss,
      boolean needsOneHistory,
      PollingFallback fallback) {
    Scheduler reader = channel.context().schedulerOfCaller();
    Promise<ResumingWatch> placed = ClientContext.promise();
    if (reader.hasEnded()) {
      placed.fail(ClientErrors.streamClosed());
      return placed.future();
    }
    ResumingWatch watch =
        new ResumingWatch(
            channel, reader, options, needsOneHistory, fallback, onLoss, this::forget);
    synchronized (open) {
      open.put(watch, reader.onEnd(() -> cutAtOnce(watch)));
    }
    reader.run(
        () ->
            firstRevision(options)
                .compose(
                    first ->
                        channel.context().isClosed()
                            ? Future.failedFuture(channel.context().closedError())
                            : watch.open(first))
                .onFailure(failure -> watch.cut())
                .map(watch)
                .onComplete(placed));
    return placed.future();
  }

  /** Ends the watch without making the undeployment wait. */
  private static Future<Void> cutAtOnce(ResumingWatch watch) {
    watch.cut();
    return Future.succeededFuture();
  }

  /** Resolves "now" to a revision, so that the watch can resume before its first event. */
  private Future<Long> firstRevision(WatchOptions options) {
    return options.getFrom() == 0
        ? channel
            .context()
            .admit(() -> ResumingWatch.revision(channel.link(), options))
            .map(now -> now + 1)
        : Future.succeededFuture(options.getFrom());
  }

  private void forget(ResumingWatch watch) {
    Scheduler.Pending hook;
    synchronized (open) {
      hook = open.remove(watch);
    }
    if (hook != null) {
      hook.cancel();
    }
  }

  /** Implements {@link io.balsa.client.BalsaClient#mirror}. */
  public MirrorStream mirror(WatchOptions options) {
    return mirror(options, false);
  }

  /** Creates a mirror that outlasts refusals even if it has an exception handler. */
  public MirrorStream persistentMirror(WatchOptions options) {
    return mirror(options, true);
  }

  /**
   * Creates a persistent mirror of a few keys, which polls them while no member has room for a
   * watch.
   */
  public MirrorStream pollingMirror(WatchOptions options) {
    return pollingMirror(options, () -> true);
  }

  /** Creates a polling mirror that outlasts a refusal only if the condition holds at that time. */
  public MirrorStream pollingMirror(WatchOptions options, BooleanSupplier isPersistent) {
    return new RangeMirror(this, options, isPersistent, /* canPoll= */ true);
  }

  private MirrorStream mirror(WatchOptions options, boolean isPersistent) {
    if (options.getFrom() != 0) {
      throw ClientErrors.invalid(
          "from: found " + options.getFrom() + ", expected none: a mirror begins with all items");
    }
    if (options.getSuffix() != null) {
      throw ClientErrors.invalid(
          "suffix: given, expected none: a mirror holds all items of its prefix");
    }
    return new RangeMirror(
        this, new WatchOptions(options), () -> isPersistent, /* canPoll= */ false);
  }

  /** Ends all watches, because the client is closed. */
  public List<Future<Void>> cut() {
    List<ResumingWatch> all;
    synchronized (open) {
      all = List.copyOf(open.keySet());
    }
    return all.stream().map(ResumingWatch::cut).toList();
  }
}

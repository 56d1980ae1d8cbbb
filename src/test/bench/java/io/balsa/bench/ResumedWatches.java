package io.balsa.bench;

import static io.balsa.bench.Commands.TIMEOUT_SECONDS;
import static io.balsa.bench.Commands.await;
import static io.balsa.bench.Commands.check;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.protobuf.ByteString;
import io.balsa.bench.GrpcStreams.Responses;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;

/**
 * Opens watches far back in the history of any server of the etcd API, as clients do after an
 * outage. The line "fill" writes the history. The lines "keys", "prefixes" and "hot-keys" open the
 * watches, and are answered with the number of events once all have arrived. {@code
 * src/test/bench/compare-watches.py} runs this program, and describes the history.
 */
public final class ResumedWatches {
  private static final int WATCHES = 2_000;
  private static final int WATCHES_PER_STREAM = 100;
  private static final int KEYS_PER_PREFIX = 5;
  private static final int HOT_KEYS = 200;
  private static final int PUTS_PER_HOT_KEY = 450;
  private static final int PUTS_IN_FLIGHT = 256;
  private static final ByteString VALUE = ByteString.copyFrom(new byte[64]);

  private final URI url;
  private long firstRevision = Long.MAX_VALUE;

  private ResumedWatches(URI url) {
    this.url = url;
  }

  /** Takes a client URL. */
  public static void main(String[] arguments) throws Exception {
    ResumedWatches program = new ResumedWatches(URI.create(arguments[0]));
    Commands.serve(words -> List.of(program.run(words.get(0))));
  }

  private long run(String operation) throws Exception {
    return switch (operation) {
      case "fill" -> fill();
      case "keys" -> resume(watch -> key(prefix(watch) + 0), 1);
      case "prefixes" ->
          resume(
              watch -> key(prefix(watch)).setRangeEnd(ByteString.copyFromUtf8(prefix(watch) + "~")),
              KEYS_PER_PREFIX);
      case "hot-keys" -> resume(watch -> key(hotKey(watch)), PUTS_PER_HOT_KEY);
      default -> throw new IllegalArgumentException(operation + ": not an operation");
    };
  }

  private static String prefix(int watch) {
    return "cold/" + watch + "/";
  }

  private static String hotKey(int number) {
    return "hot/" + number % HOT_KEYS;
  }

  private static WatchCreateRequest.Builder key(String key) {
    return WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
  }

  /** Writes each key in a revision of its own, in random order. Returns the number of puts. */
  private long fill() throws Exception {
    List<String> keys = new ArrayList<>();
    for (int i = 0; i < WATCHES * KEYS_PER_PREFIX; i++) {
      keys.add(prefix(i / KEYS_PER_PREFIX) + i % KEYS_PER_PREFIX);
    }
    for (int i = 0; i < HOT_KEYS * PUTS_PER_HOT_KEY; i++) {
      keys.add(hotKey(i));
    }
    Collections.shuffle(keys, new Random(1));
    ManagedChannel channel = GrpcStreams.connect(url);
    KVGrpc.KVFutureStub store = KVGrpc.newFutureStub(channel);
    Deque<Future<PutResponse>> puts = new ArrayDeque<>();
    for (String key : keys) {
      awaitPuts(puts, PUTS_IN_FLIGHT - 1);
      ByteString bytes = ByteString.copyFromUtf8(key);
      puts.add(store.put(PutRequest.newBuilder().setKey(bytes).setValue(VALUE).build()));
    }
    awaitPuts(puts, 0);
    channel.shutdownNow();
    return keys.size();
  }

  private void awaitPuts(Deque<Future<PutResponse>> puts, int left) throws Exception {
    while (puts.size() > left) {
      firstRevision = Math.min(firstRevision, await(puts.remove()).getHeader().getRevision());
    }
  }

  private long resume(IntFunction<WatchCreateRequest.Builder> watches, int eventsPerWatch)
      throws Exception {
    CountDownLatch incomplete = new CountDownLatch(WATCHES);
    List<ManagedChannel> channels = new ArrayList<>();
    for (int opened = 0; opened < WATCHES; opened += WATCHES_PER_STREAM) {
      ManagedChannel channel = GrpcStreams.connect(url);
      channels.add(channel);
      Events events = new Events(eventsPerWatch, incomplete);
      StreamObserver<WatchRequest> requests =
          WatchGrpc.newStub(channel).watch(new Responses<>(channel, events::add));
      for (int i = opened; i < opened + WATCHES_PER_STREAM; i++) {
        WatchCreateRequest.Builder create = watches.apply(i).setStartRevision(firstRevision);
        requests.onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
      }
    }
    if (!incomplete.await(TIMEOUT_SECONDS, SECONDS)) {
      throw new TimeoutException(incomplete.getCount() + " watches lack events");
    }
    channels.forEach(ManagedChannel::shutdownNow);
    return (long) WATCHES * eventsPerWatch;
  }

  /** Checks and counts the events of one stream, whose watches are numbered from 0. */
  private static final class Events {
    private final int[] counts = new int[WATCHES_PER_STREAM];
    private final long[] revisions = new long[WATCHES_PER_STREAM];
    private final int expected;
    private final CountDownLatch incomplete;

    Events(int expected, CountDownLatch incomplete) {
      this.expected = expected;
      this.incomplete = incomplete;
    }

    void add(WatchResponse response) {
      check("canceled watches", response.getCanceled() ? 1 : 0, 0);
      int watch = (int) response.getWatchId();
      for (Event event : response.getEventsList()) {
        long revision = event.getKv().getModRevision();
        check("events out of order", revision > revisions[watch] ? 0 : 1, 0);
        check("surplus events", counts[watch] < expected ? 0 : 1, 0);
        check("bytes of an event", event.getKv().getValue().size(), VALUE.size());
        revisions[watch] = revision;
        if (++counts[watch] == expected) {
          incomplete.countDown();
        }
      }
    }
  }
}

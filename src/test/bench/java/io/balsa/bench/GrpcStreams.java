package io.balsa.bench;

import static io.balsa.bench.Commands.TIMEOUT_SECONDS;
import static io.balsa.bench.Commands.await;
import static io.balsa.bench.Commands.check;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Measures the watches and lease renewals of any server of the etcd API, with plain gRPC streams.
 * It answers the line "watch WATCHERS SECONDS" with the median nanoseconds from a put to its event,
 * and the line "renew LEASES SECONDS" with the number of renewals and the nanoseconds that they
 * took. {@code src/test/bench/compare-bulk.py} runs this program.
 */
public final class GrpcStreams {
  private static final int WATCHERS_PER_CONNECTION = 100;
  private static final int TTL_SECONDS = 3_600;
  private static final ByteString KEY = ByteString.copyFromUtf8("watched");
  private static final ByteString VALUE = ByteString.copyFrom(new byte[256]);

  private final URI url;
  private final List<ManagedChannel> channels = new ArrayList<>(); // Of the current measurement.
  private final List<Long> leases = new ArrayList<>();

  private GrpcStreams(URI url) {
    this.url = url;
  }

  /** Takes a client URL. */
  public static void main(String[] arguments) throws Exception {
    GrpcStreams streams = new GrpcStreams(URI.create(arguments[0]));
    Commands.serve(
        words ->
            streams.measure(
                words.get(0), Integer.parseInt(words.get(1)), Integer.parseInt(words.get(2))));
  }

  private List<Long> measure(String operation, int count, int seconds) throws Exception {
    List<Long> figures =
        switch (operation) {
          case "watch" -> watch(count, seconds);
          case "renew" -> renew(count, seconds);
          default -> throw new IllegalArgumentException(operation + ": not watch or renew");
        };
    channels.forEach(ManagedChannel::shutdownNow);
    channels.clear();
    return figures;
  }

  /** Sends each put when all watchers have received the previous put. */
  private List<Long> watch(int watchers, int seconds) throws Exception {
    KVGrpc.KVBlockingStub keys = KVGrpc.newBlockingStub(connect());
    Arrivals arrivals = new Arrivals();
    arrivals.expect(watchers);
    WatchRequest create =
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
            .build();
    for (int opened = 0; opened < watchers; opened += WATCHERS_PER_CONNECTION) {
      ManagedChannel channel = connect();
      for (int i = opened; i < Math.min(watchers, opened + WATCHERS_PER_CONNECTION); i++) {
        WatchGrpc.newStub(channel).watch(new Responses<>(channel, arrivals::add)).onNext(create);
      }
    }
    for (Arrival arrival : arrivals.take()) {
      check("created watches", arrival.response().getCreated() ? 1 : 0, 1);
    }
    PutRequest put = PutRequest.newBuilder().setKey(KEY).setValue(VALUE).build();
    List<Long> nanos = new ArrayList<>();
    long end = System.nanoTime() + SECONDS.toNanos(seconds);
    do {
      arrivals.expect(watchers);
      long start = System.nanoTime();
      long revision =
          keys.withDeadlineAfter(TIMEOUT_SECONDS, SECONDS).put(put).getHeader().getRevision();
      for (Arrival arrival : arrivals.take()) {
        WatchResponse response = arrival.response();
        check("events", response.getEventsCount(), 1);
        check("revision of an event", response.getEvents(0).getKv().getModRevision(), revision);
        check("bytes of an event", response.getEvents(0).getKv().getValue().size(), VALUE.size());
        nanos.add(arrival.nanos() - start);
      }
    } while (System.nanoTime() - end < 0);
    Collections.sort(nanos);
    return List.of(nanos.get(nanos.size() / 2));
  }

  private record Arrival(WatchResponse response, long nanos) {}

  /** Collects one response from each watcher, and wakes the measuring thread only once. */
  private static final class Arrivals {
    private final Queue<Arrival> arrived = new ConcurrentLinkedQueue<>();
    private volatile CountDownLatch missing;
    private int expected;

    void expect(int count) {
      expected = count;
      missing = new CountDownLatch(count);
    }

    void add(WatchResponse response) {
      arrived.add(new Arrival(response, System.nanoTime()));
      missing.countDown();
    }

    List<Arrival> take() throws InterruptedException, TimeoutException {
      if (!missing.await(TIMEOUT_SECONDS, SECONDS)) {
        throw new TimeoutException(missing.getCount() + " watchers got no response");
      }
      List<Arrival> taken = List.copyOf(arrived);
      arrived.clear();
      check("responses of watchers", taken.size(), expected);
      return taken;
    }
  }

  private List<Long> renew(int count, int seconds) throws Exception {
    ManagedChannel channel = connect();
    LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build();
    List<Future<LeaseGrantResponse>> grants = new ArrayList<>();
    for (int i = leases.size(); i < count; i++) {
      grants.add(LeaseGrpc.newFutureStub(channel).leaseGrant(grant));
    }
    for (Future<LeaseGrantResponse> granted : grants) {
      leases.add(await(granted).getID());
    }
    long start = System.nanoTime();
    Renewals renewals = new Renewals(leases.subList(0, count), start + SECONDS.toNanos(seconds));
    renewals.start(channel);
    long renewed = renewals.done.get((long) seconds + TIMEOUT_SECONDS, SECONDS);
    return List.of(renewed, System.nanoTime() - start);
  }

  /** Renews each lease again as soon as its last renewal is answered, all on one stream. */
  private static final class Renewals {
    private final CompletableFuture<Long> done = new CompletableFuture<>();
    private final List<Long> leases;
    private final long endNanos;
    private StreamObserver<LeaseKeepAliveRequest> requests;
    private long sent;
    private long answered;

    Renewals(List<Long> leases, long endNanos) {
      this.leases = leases;
      this.endNanos = endNanos;
    }

    synchronized void start(ManagedChannel channel) {
      requests = LeaseGrpc.newStub(channel).leaseKeepAlive(new Responses<>(channel, this::renewed));
      while (sent < leases.size()) {
        send();
      }
    }

    private void send() {
      requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease(sent++)).build());
    }

    private synchronized void renewed(LeaseKeepAliveResponse response) {
      check("renewed lease", response.getID(), lease(answered++));
      check("TTL of a renewed lease", response.getTTL(), TTL_SECONDS);
      if (System.nanoTime() - endNanos < 0) {
        send();
      } else if (answered == sent) {
        done.complete(answered);
      }
    }

    private long lease(long renewal) {
      return leases.get((int) (renewal % leases.size()));
    }
  }

  /** Passes on the responses of a stream, which may end only when its channel is shut down. */
  record Responses<T>(ManagedChannel channel, Consumer<T> consumer) implements StreamObserver<T> {
    @Override
    public void onNext(T response) {
      consumer.accept(response);
    }

    @Override
    public void onError(Throwable failure) {
      if (!channel.isShutdown()) {
        Commands.fail(failure);
      }
    }

    @Override
    public void onCompleted() {
      onError(new IllegalStateException("the server has ended a stream"));
    }
  }

  private ManagedChannel connect() {
    ManagedChannel channel = connect(url);
    channels.add(channel);
    return channel;
  }

  static ManagedChannel connect(URI url) {
    return Grpc.newChannelBuilderForAddress(
            url.getHost(), url.getPort(), InsecureChannelCredentials.create())
        .directExecutor()
        .build();
  }
}

package io.balsa.api.etcd.transport;

import io.balsa.bus.LazyTimer;
import io.balsa.port.EventLoopState;
import io.balsa.port.PortMetrics;
import io.balsa.protocol.GrpcCode;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Counts and times the gRPC calls of one event loop, with the names and the labels that etcd uses.
 * The bytes of streams are counted while they are open.
 */
public final class GrpcMetrics {
  private static final String CLIENT_VERSION = "client-api-version";
  private static final String UNKNOWN = "unknown";
  private static final CharSequence STATUS = HttpHeaders.createOptimized("grpc-status");
  private static final int CLIENT_VERSIONS_MAX = 32; // Whatever clients send, labels stay few.
  private static final long COUNT_MILLIS = 1_000; // Less than between two scrapes.
  private static final Duration[] BUCKETS =
      IntStream.of(5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000)
          .mapToObj(Duration::ofMillis)
          .toArray(Duration[]::new);

  private final PortMetrics port;
  private final MeterRegistry registry;
  private final UnaryOperator<String> types;
  private final Map<String, Method> methods = new HashMap<>(); // By path.
  private final Map<String, Counter> unaryClients = new HashMap<>(); // By their version.
  private final Map<String, Counter> streamClients = new HashMap<>();
  private final LazyTimer timer;
  private final Set<Stream> streams = new HashSet<>();

  /** {@code types} gives the label {@code grpc_type} of a path. */
  public GrpcMetrics(EventLoopState loop, UnaryOperator<String> types) {
    this.types = types;
    this.port = loop.options().metrics();
    this.registry = port.registry();
    this.timer = new LazyTimer(loop.vertx(), COUNT_MILLIS).handler(this::count);
  }

  /** A unary call has arrived. Its path must be one that is served. */
  public Method begin(HttpServerRequest request) {
    return begin(request, false);
  }

  /** A stream was opened. Its path must be one that is served. */
  public void open(HttpServerRequest request) {
    Stream stream = new Stream(request, begin(request, true));
    streams.add(stream);
    timer.schedule();
    request.response().endHandler(none -> stream.end());
  }

  private Method begin(HttpServerRequest request, boolean isStream) {
    Method method = methods.computeIfAbsent(request.path(), Method::new);
    method.started.increment();
    client(isStream, request.getHeader(CLIENT_VERSION)).increment();
    return method;
  }

  /** Counts what the open streams have carried so far. */
  private void count() {
    if (!streams.isEmpty()) {
      timer.schedule();
    }
    for (Stream stream : List.copyOf(streams)) {
      if (stream.request.response().closed()) { // Without a word to its handler.
        stream.end();
      } else {
        stream.count();
      }
    }
  }

  private Counter client(boolean isStream, String version) {
    Map<String, Counter> clients = isStream ? streamClients : unaryClients;
    Counter known = clients.get(version == null ? UNKNOWN : version);
    if (known != null) {
      return known;
    }
    boolean isVersion =
        version != null
            && version.matches("[0-9]{1,3}(\\.[0-9]{1,3}){1,2}")
            && clients.size() < CLIENT_VERSIONS_MAX;
    return clients.computeIfAbsent(
        isVersion ? version : UNKNOWN,
        label ->
            Counter.builder("etcd.server.client.requests")
                .description("gRPC calls by client API version")
                .tag("type", isStream ? "stream" : "unary")
                .tag("client_api_version", label)
                .register(registry));
  }

  /** One method, with its labels. */
  final class Method {
    private final String[] labels;
    private final Counter started;
    private final Timer time;
    private final Counter[] handled = new Counter[GrpcCode.values().length];

    private Method(String path) {
      int slash = path.lastIndexOf('/');
      labels =
          new String[] {
            "grpc_type", types.apply(path),
            "grpc_service", path.substring(1, slash),
            "grpc_method", path.substring(slash + 1)
          };
      started =
          Counter.builder("grpc.server.started")
              .description("gRPC calls started")
              .tags(labels)
              .register(registry);
      time =
          Timer.builder("grpc.server.handling")
              .description("gRPC latency, from the first request byte to the end of the response")
              .tags(labels)
              .serviceLevelObjectives(BUCKETS)
              .register(registry);
    }

    /** A unary call was answered. */
    void answered(GrpcCode code, long startNanos, long receivedBytes, long sentBytes) {
      port.countGrpc(receivedBytes, sentBytes);
      time.record(System.nanoTime() - startNanos, TimeUnit.NANOSECONDS);
      handled(code);
    }

    private void handled(GrpcCode code) {
      Counter counter = handled[code.ordinal()];
      if (counter == null) {
        counter =
            Counter.builder("grpc.server.handled")
                .description("gRPC calls completed")
                .tags(labels)
                .tag("grpc_code", code.goName())
                .register(registry);
        handled[code.ordinal()] = counter;
      }
      counter.increment();
    }
  }

  /** A stream that has not ended. */
  private final class Stream {
    private final HttpServerRequest request;
    private final Method method;
    private final long startNanos = System.nanoTime();
    private long receivedBytes;
    private long sentBytes;

    private Stream(HttpServerRequest request, Method method) {
      this.request = request;
      this.method = method;
    }

    private void count() {
      long read = request.bytesRead();
      long written = request.response().bytesWritten();
      port.countGrpc(read - receivedBytes, written - sentBytes);
      receivedBytes = read;
      sentBytes = written;
    }

    private void end() {
      count();
      method.time.record(System.nanoTime() - startNanos, TimeUnit.NANOSECONDS);
      streams.remove(this);
      method.handled(code());
    }

    /** How a stream has ended: without a status if its client left. */
    private GrpcCode code() {
      HttpServerResponse response = request.response();
      String status = response.trailers().get(STATUS);
      status = status == null ? response.headers().get(STATUS) : status;
      return status == null ? GrpcCode.CANCELLED : GrpcCode.values()[Integer.parseInt(status)];
    }
  }
}

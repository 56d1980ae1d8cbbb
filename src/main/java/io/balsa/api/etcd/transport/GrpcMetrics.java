package io.balsa.api.etcd.transport;

import io.balsa.bus.LazyTimer;
import io.balsa.port.EventLoopState;
import io.balsa.port.LatencyHistogram;
import io.balsa.port.PortMetrics;
import io.balsa.protocol.GrpcCode;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.UnaryOperator;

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

  private final PortMetrics port;
  private final UnaryOperator<String> types;
  private final Map<String, Method> methods = new HashMap<>(); // By path.
  private final Map<String, LongAdder> unaryClients = new HashMap<>(); // By their version.
  private final Map<String, LongAdder> streamClients = new HashMap<>();
  private final LazyTimer timer;
  private final Set<Stream> streams = new HashSet<>();

  /** {@code types} gives the label {@code grpc_type} of a path. */
  public GrpcMetrics(EventLoopState loop, UnaryOperator<String> types) {
    this.types = types;
    this.port = loop.options().metrics();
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

  private LongAdder client(boolean isStream, String version) {
    Map<String, LongAdder> clients = isStream ? streamClients : unaryClients;
    LongAdder known = clients.get(version == null ? UNKNOWN : version);
    if (known != null) {
      return known;
    }
    boolean isVersion =
        version != null
            && version.matches("[0-9]{1,3}(\\.[0-9]{1,3}){1,2}")
            && clients.size() < CLIENT_VERSIONS_MAX;
    String type = isStream ? "stream" : "unary";
    return clients.computeIfAbsent(
        isVersion ? version : UNKNOWN,
        label -> port.grpcClient(List.of("client_api_version", label, "type", type)));
  }

  /** One method, with its labels. */
  final class Method {
    private final List<String> labels;
    private final LongAdder started;
    private final LatencyHistogram latency;
    private final LongAdder[] handled = new LongAdder[GrpcCode.values().length];

    private Method(String path) {
      int slash = path.lastIndexOf('/');
      labels =
          List.of(
              "grpc_method", path.substring(slash + 1),
              "grpc_service", path.substring(1, slash),
              "grpc_type", types.apply(path));
      started = port.grpcStarted(labels);
      latency = port.grpcLatency(labels);
    }

    /** A unary call was answered. */
    void answered(GrpcCode code, long startNanos, long receivedBytes, long sentBytes) {
      port.countGrpc(receivedBytes, sentBytes);
      ended(code, startNanos);
    }

    private void ended(GrpcCode code, long startNanos) {
      long nowNanos = System.nanoTime();
      latency.record(nowNanos - startNanos, nowNanos);
      if (handled[code.ordinal()] == null) {
        List<String> withCode = new ArrayList<>(List.of("grpc_code", code.goName()));
        withCode.addAll(labels);
        handled[code.ordinal()] = port.grpcHandled(withCode);
      }
      handled[code.ordinal()].increment();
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
      streams.remove(this);
      method.ended(code(), startNanos);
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

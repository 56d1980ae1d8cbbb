package io.balsa.api.etcd;

import com.google.protobuf.Descriptors.Descriptor;
import io.balsa.api.etcd.service.AuthService;
import io.balsa.api.etcd.service.ClusterService;
import io.balsa.api.etcd.service.ElectionService;
import io.balsa.api.etcd.service.HealthService;
import io.balsa.api.etcd.service.HealthWatch;
import io.balsa.api.etcd.service.KeepAlives;
import io.balsa.api.etcd.service.KvService;
import io.balsa.api.etcd.service.LeaseService;
import io.balsa.api.etcd.service.LockService;
import io.balsa.api.etcd.service.MaintenanceService;
import io.balsa.api.etcd.service.Observation;
import io.balsa.api.etcd.service.Reflection;
import io.balsa.api.etcd.service.Snapshots;
import io.balsa.api.etcd.service.WatchService;
import io.balsa.api.etcd.transport.GrpcCall;
import io.balsa.api.etcd.transport.GrpcMetrics;
import io.balsa.api.etcd.transport.GrpcStream;
import io.balsa.api.etcd.transport.JsonGateway;
import io.balsa.api.etcd.transport.LeaderCheck;
import io.balsa.api.etcd.transport.StatusException;
import io.balsa.api.etcd.transport.StreamMethod;
import io.balsa.api.etcd.transport.UnaryMethod;
import io.balsa.port.EventLoopState;
import io.balsa.port.netty.ShortAnswers;
import io.balsa.protocol.GrpcCode;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The v3 API of etcd on one event loop: gRPC, and the same methods as JSON. */
public final class EtcdApi {
  private static final int METHOD_NOT_ALLOWED = 405;
  private static final String GATEWAY_PREFIX = "/v3"; // Of /v3/ and /v3beta/.
  private static final long METRICS_MILLIS = 1_000; // Less than between two scrapes.

  private final EventLoopState loop;
  private final GrpcMetrics metrics;
  private final ShortAnswers answers;
  private final Map<String, UnaryMethod> unary = new HashMap<>();
  private final Map<String, StreamMethod> streaming = new HashMap<>();
  private JsonGateway gateway; // Null until it is needed.

  /** Call it in the verticle that it will serve: its timers end with that. */
  public EtcdApi(EventLoopState loop) {
    this.loop = loop;
    this.metrics = new GrpcMetrics(loop.options().registry(), EtcdApi::type);
    this.answers = new ShortAnswers(loop.vertx());
    new KvService(loop).register(unary);
    new AuthService(loop).register(unary);
    new ClusterService().register(unary);
    new MaintenanceService().register(unary);
    new LeaseService().register(unary);
    new LockService().register(unary);
    new ElectionService().register(unary);
    new HealthService().register(unary);
    new WatchService(loop).register(streaming);
    streaming.put(KeepAlives.METHOD, KeepAlives::new);
    streaming.put(Observation.METHOD, Observation::new);
    streaming.put(HealthWatch.METHOD, HealthWatch::new);
    new Reflection().register(streaming);
    LeaderCheck.start(loop);
    loop.vertx().setPeriodic(METRICS_MILLIS, none -> metrics.count());
  }

  /** The paths of all methods that are served over gRPC. */
  Set<String> methods() {
    Set<String> all = new TreeSet<>(unary.keySet());
    all.addAll(streaming.keySet());
    return all;
  }

  /** The paths that are served as JSON, with the message that each takes. */
  Map<String, Descriptor> gatewayPaths() {
    return gateway().paths();
  }

  /** Serves a request if it is JSON for this API; returns whether it is. */
  public boolean serveJson(HttpServerRequest request) {
    return request.path().startsWith(GATEWAY_PREFIX) && gateway().serve(request);
  }

  private JsonGateway gateway() {
    if (gateway == null) {
      gateway = new JsonGateway(loop, Reflection.served(), unary, streaming);
    }
    return gateway;
  }

  /** Serves a request if it is gRPC; returns whether it is. */
  public boolean serveGrpc(HttpServerRequest request) {
    if (!GrpcCall.isGrpc(request)) {
      return false;
    }
    if (!HttpMethod.POST.equals(request.method())) { // Status and text of gRPC for Go.
      String text =
          "Received a HEADERS frame with :method \"" + request.method() + "\" which should be POST";
      GrpcCall.refuse(
          request.response().setStatusCode(METHOD_NOT_ALLOWED),
          new StatusException(GrpcCode.INTERNAL, text));
      return true;
    }
    UnaryMethod method = unary.get(request.path());
    StreamMethod stream = method == null ? streaming.get(request.path()) : null;
    if (method != null) {
      new GrpcCall(loop, answers, metrics.begin(request), request, method).begin();
    } else if (stream != null) {
      metrics.open(request);
      new GrpcStream(loop, request).begin(stream);
    } else {
      GrpcCall.refuse(
          request.response(), new StatusException(GrpcCode.UNIMPLEMENTED, unknown(request.path())));
    }
    return true;
  }

  /** The text of gRPC for Go, which etcd is built with. */
  private String unknown(String path) {
    int slash = path.lastIndexOf('/');
    String service = path.substring(Math.min(1, path.length()), Math.max(slash, 1));
    boolean isServed =
        Stream.concat(unary.keySet().stream(), streaming.keySet().stream())
            .anyMatch(method -> method.startsWith("/" + service + "/"));
    return isServed
        ? "unknown method " + path.substring(slash + 1) + " for service " + service
        : "unknown service " + service;
  }

  /** The label {@code grpc_type} of a method. */
  private static String type(String path) {
    return switch (path) {
      case WatchService.WATCH, KeepAlives.METHOD -> "bidi_stream";
      case Snapshots.METHOD, Observation.METHOD, HealthWatch.METHOD -> "server_stream";
      default -> path.startsWith(Reflection.PREFIX) ? "bidi_stream" : "unary";
    };
  }
}

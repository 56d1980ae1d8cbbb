package io.balsa.api.etcd;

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
import io.vertx.core.Handler;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The v3 API of etcd on one event loop: gRPC, and the same methods as JSON. */
public final class EtcdApi implements Handler<HttpServerRequest> {
  private static final int METHOD_NOT_ALLOWED = 405;

  private final EventLoopState loop;
  private final GrpcMetrics metrics;
  private final ShortAnswers answers;
  private final Map<String, UnaryMethod> unary = new HashMap<>();
  private final Map<String, StreamMethod> streaming = new HashMap<>();
  private final LeaderCheck leaderCheck;

  /** Must be called on the context that it will serve. Blocks while it loads classes. */
  public EtcdApi(EventLoopState loop) {
    this.loop = loop;
    this.metrics = new GrpcMetrics(loop, EtcdApi::type);
    this.leaderCheck = new LeaderCheck(loop);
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
  }

  /** The paths of all methods that are served over gRPC. */
  Set<String> methods() {
    Set<String> all = new TreeSet<>(unary.keySet());
    all.addAll(streaming.keySet());
    return all;
  }

  /** Builds the JSON gateway to the same methods. Blocks while it loads classes. */
  public JsonGateway gateway() {
    return new JsonGateway(loop, leaderCheck, Reflection.served(), unary, streaming);
  }

  /** Serves a gRPC request. */
  @Override
  public void handle(HttpServerRequest request) {
    if (!HttpMethod.POST.equals(request.method())) { // Status and text of gRPC for Go.
      String text =
          "Received a HEADERS frame with :method \"" + request.method() + "\" which should be POST";
      GrpcCall.refuse(
          request.response().setStatusCode(METHOD_NOT_ALLOWED),
          new StatusException(GrpcCode.INTERNAL, text));
      return;
    }
    UnaryMethod method = unary.get(request.path());
    StreamMethod stream = method == null ? streaming.get(request.path()) : null;
    if (method != null) {
      new GrpcCall(loop, answers, metrics.begin(request), request, method).begin();
    } else if (stream != null) {
      metrics.open(request);
      new GrpcStream(loop, request).begin(stream, leaderCheck);
    } else {
      GrpcCall.refuse(
          request.response(), new StatusException(GrpcCode.UNIMPLEMENTED, unknown(request.path())));
    }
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

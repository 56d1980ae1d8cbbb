package io.balsa.bench;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.EtcdApi;
import io.balsa.api.etcd.proto.etcdserverpb.PutRequest;
import io.balsa.api.etcd.proto.etcdserverpb.PutResponse;
import io.balsa.api.etcd.proto.etcdserverpb.ResponseHeader;
import io.balsa.bus.Addresses;
import io.balsa.bus.PassThroughCodec;
import io.balsa.bus.ReplicaClient;
import io.balsa.data.Bytes;
import io.balsa.data.Endpoint;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.request.Answers;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.port.ApiOptions;
import io.balsa.port.EventLoopState;
import io.balsa.port.netty.ClientServer;
import io.balsa.port.netty.ConnectionMemory;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.metrics.MetricsOptions;
import io.vertx.core.spi.metrics.VertxMetrics;
import io.vertx.grpc.common.GrpcMessageDecoder;
import io.vertx.grpc.common.GrpcMessageEncoder;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.ServiceName;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerRequest;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * What a put over gRPC costs the event loop that serves it: through Balsa's own path, through the
 * same with each answer written by Vert.x, and through the gRPC server of Vert.x with the generated
 * messages. All ask the same stand-in for a replica, which answers at once. The rounds alternate.
 *
 * <pre>
 * java -cp target/test-classes:$(cat target/classpath) io.balsa.bench.GrpcPuts 10 5
 * </pre>
 */
public final class GrpcPuts {
  private static final int IN_FLIGHT = 256;
  private static final String PUT = "/etcdserverpb.KV/Put";
  private static final Addresses ADDRESSES = Addresses.of(1);

  private final Vertx vertx;
  private final HttpClientAgent client;
  private final Buffer frame;

  private GrpcPuts(Vertx vertx) {
    this.vertx = vertx;
    this.client =
        vertx.createHttpClient(
            new HttpClientOptions()
                .setProtocolVersion(HttpVersion.HTTP_2)
                .setHttp2ClearTextUpgrade(false),
            new PoolOptions().setHttp2MaxSize(1));
    byte[] message =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("0123456789abcdef"))
            .setValue(ByteString.copyFrom(new byte[256]))
            .build()
            .toByteArray();
    this.frame = Buffer.buffer().appendByte((byte) 0).appendInt(message.length);
    frame.appendBytes(message);
  }

  /** A server with an event loop of its own. */
  private record Server(int port, long thread) {}

  /** Takes the seconds of a round and the number of rounds. */
  public static void main(String[] args) {
    int seconds = args.length > 0 ? Integer.parseInt(args[0]) : 10;
    int rounds = args.length > 1 ? Integer.parseInt(args[1]) : 5;
    Vertx vertx = Vertx.vertx();
    PassThroughCodec.register(vertx);
    GrpcPuts puts = new GrpcPuts(vertx);
    puts.answer();
    // With metrics of Vert.x, which count nothing here, answers are not written together.
    Vertx observed =
        Vertx.builder()
            .with(new VertxOptions().setMetricsOptions(new MetricsOptions().setEnabled(true)))
            .withMetrics(options -> new VertxMetrics() {})
            .build();
    PassThroughCodec.register(observed);
    GrpcPuts observedPuts = new GrpcPuts(observed);
    observedPuts.answer();
    List<String> names = List.of("own path", "answers through Vert.x", "gRPC server of Vert.x");
    List<Server> servers =
        List.of(
            puts.serve(ownPath(vertx)),
            observedPuts.serve(ownPath(observed)),
            puts.serve(generalPath(vertx)));
    servers.forEach(server -> puts.load(server, seconds)); // For the compiler.
    double[][] micros = new double[servers.size()][rounds];
    for (int round = 0; round < rounds; round++) {
      for (int i = 0; i < servers.size(); i++) {
        micros[i][round] = puts.load(servers.get(i), seconds);
      }
    }
    for (int i = 0; i < servers.size(); i++) {
      report(names.get(i), micros[i]);
    }
    await(vertx.close());
    await(observed.close());
  }

  private static void report(String path, double[] micros) {
    Arrays.sort(micros);
    System.out.printf(
        Locale.ROOT,
        "%-22s %5.1f µs of CPU for each put (%.1f to %.1f)%n",
        path,
        micros[micros.length / 2],
        micros[0],
        micros[micros.length - 1]);
  }

  private interface Path {
    Handler<HttpServerRequest> open();
  }

  private static Path ownPath(Vertx vertx) {
    ApiOptions options = ApiOptions.of(List.of(new Endpoint(false, "127.0.0.1", 0)), null, "bench");
    return () ->
        new EtcdApi(EventLoopState.of(vertx, options, new ReplicaClient(vertx, ADDRESSES)));
  }

  private static Path generalPath(Vertx vertx) {
    ServiceMethod<PutRequest, PutResponse> put =
        ServiceMethod.server(
            ServiceName.create("etcdserverpb.KV"),
            "Put",
            GrpcMessageEncoder.encoder(),
            GrpcMessageDecoder.decoder(PutRequest.newBuilder()));
    return () -> {
      ReplicaClient replica = new ReplicaClient(vertx, ADDRESSES);
      return GrpcServer.server(vertx)
          .callHandler(put, call -> call.handler(message -> put(replica, call, message)));
    };
  }

  private static void put(
      ReplicaClient replica, GrpcServerRequest<PutRequest, PutResponse> call, PutRequest message) {
    Bytes key = Bytes.wrap(message.getKey().toByteArray());
    Bytes value = Bytes.wrap(message.getValue().toByteArray());
    replica
        .call(new Request.Write(Op.Put.of(key, value, message.getLease())), 7_000)
        .onSuccess(
            reply ->
                call.response()
                    .end(
                        PutResponse.newBuilder()
                            .setHeader(
                                ResponseHeader.newBuilder()
                                    .setRevision(((Reply.Done) reply).revision()))
                            .build()));
  }

  private void answer() {
    Context loop = ((VertxInternal) vertx).createEventLoopContext();
    Reply done = new Reply.Done(7, new OpResult.Put(7, 1, null));
    Answers.Header header = new Answers.Header(1, 1, 7, 1);
    loop.runOnContext(
        none ->
            vertx
                .eventBus()
                .<ReplicaInput>localConsumer(
                    ADDRESSES.replica(),
                    asked -> {
                      if (asked.body() instanceof ReplicaInput.Calls calls) {
                        List<Answers.Answer> answers =
                            calls.calls().stream()
                                .map(call -> new Answers.Answer(call.number(), done))
                                .toList();
                        Addresses.send(
                            vertx, calls.answerTo(), new Answers(header, answers, List.of()));
                      }
                    }));
  }

  private Server serve(Path path) {
    Context loop = ((VertxInternal) vertx).createEventLoopContext();
    Future<Server> started =
        Future.future(
            promise ->
                loop.runOnContext(
                    none ->
                        ClientServer.create(
                                vertx,
                                null,
                                Integer.MAX_VALUE,
                                60_000,
                                0,
                                new ConnectionMemory(1 << 30),
                                each -> {})
                            .requestHandler(path.open())
                            .listen(0, "127.0.0.1")
                            .map(
                                server ->
                                    new Server(
                                        server.actualPort(), Thread.currentThread().threadId()))
                            .onComplete(promise)));
    return await(started);
  }

  /** Returns the CPU time of the server's event loop for each put, in microseconds. */
  private double load(Server server, int seconds) {
    Context loop = ((VertxInternal) vertx).createEventLoopContext();
    RequestOptions put =
        new RequestOptions()
            .setMethod(HttpMethod.POST)
            .setHost("127.0.0.1")
            .setPort(server.port())
            .setURI(PUT)
            .putHeader("content-type", "application/grpc")
            .putHeader("te", "trailers");
    long before = cpuNanos(server);
    long end = System.nanoTime() + seconds * 1_000_000_000L;
    Future<Long> answered =
        Future.future(promise -> new Loop(put, end, promise::complete).start(loop));
    long count = await(answered);
    return (cpuNanos(server) - before) / 1e3 / count;
  }

  private static <T> T await(Future<T> future) {
    return future.toCompletionStage().toCompletableFuture().join();
  }

  private static long cpuNanos(Server server) {
    return ManagementFactory.getThreadMXBean().getThreadCpuTime(server.thread());
  }

  /** A fixed number of puts in flight, on one event loop. */
  private final class Loop {
    private final RequestOptions put;
    private final long end;
    private final Handler<Long> done;
    private long answered;
    private int open = IN_FLIGHT;

    Loop(RequestOptions put, long end, Handler<Long> done) {
      this.put = put;
      this.end = end;
      this.done = done;
    }

    void start(Context loop) {
      loop.runOnContext(
          none -> {
            for (int i = 0; i < IN_FLIGHT; i++) {
              next();
            }
          });
    }

    private void next() {
      if (System.nanoTime() > end) {
        if (--open == 0) {
          done.handle(answered);
        }
        return;
      }
      client
          .request(put)
          .compose(request -> request.send(frame))
          .compose(response -> response.end().map(none -> response.getTrailer("grpc-status")))
          .onComplete(
              status -> {
                if (!"0".equals(status.result())) {
                  throw new IllegalStateException("a put failed: " + status, status.cause());
                }
                answered++;
                next();
              });
    }
  }
}

package io.balsa.load;

import static io.balsa.kit.Await.await;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.proto.etcdserverpb.RangeRequest;
import io.balsa.data.Endpoint;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.balsa.net.Http2Client;
import io.balsa.watchdog.OwnVertx;
import io.netty.handler.codec.http2.Http2Headers;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.common.GrpcMessageDecoder;
import io.vertx.grpc.common.GrpcMessageEncoder;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.ServiceName;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Compares the CPU time of a get in the HTTP/2 client of {@code balsa bench} and in Vert.x's gRPC
 * client. A client that needs more time than the member measures itself instead of the member. This
 * benchmark prints its figures and asserts none. Run it with {@code src/test/run bench-client}.
 */
class BenchClientCost {
  private static final int ROUNDS = Integer.getInteger("bench.rounds", 8);
  private static final int CALLS = 50_000;
  private static final int IN_FLIGHT = 256;
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  private static final byte[] GET =
      RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build().toByteArray();

  @TempMember TestMember member;

  // The clients have a Vert.x of their own, so that they share no thread with the member.
  private final OwnVertx clients =
      new OwnVertx(new VertxOptions().setEventLoopPoolSize(1), Throwable::printStackTrace);
  private final Context loop = clients.context();
  private final Vertx vertx = loop.owner();

  @AfterEach
  void closeClients() {
    await(clients.close(Future::succeededFuture));
  }

  @Test
  void cpuTimeOfAGet() {
    await(member.client().put("key", Buffer.buffer(new byte[256])));
    Supplier<Future<?>> own = await(onLoop(this::ownClient));
    Supplier<Future<?>> library = libraryClient();
    for (int round = 1; round <= ROUNDS; round++) {
      measure("round " + round + ", balsa bench", own);
      measure("round " + round + ", vertx-grpc-client", library);
    }
  }

  private Future<Supplier<Future<?>>> ownClient() {
    Endpoint endpoint = new Endpoint(false, "127.0.0.1", member.port());
    return GrpcConnection.open(vertx.createNetClient(), endpoint, null)
        .map(
            connection -> {
              Http2Headers range = connection.method("/etcdserverpb.KV/Range");
              return () -> connection.call(range, GET);
            });
  }

  /** Like the other client, this one neither encodes nor decodes its messages. */
  private Supplier<Future<?>> libraryClient() {
    GrpcClient client = GrpcClient.client(vertx, Http2Client.options(null, null));
    SocketAddress server = SocketAddress.inetSocketAddress(member.port(), "127.0.0.1");
    ServiceMethod<Buffer, Buffer> range =
        ServiceMethod.client(
            ServiceName.create("etcdserverpb.KV"),
            "Range",
            GrpcMessageEncoder.IDENTITY,
            GrpcMessageDecoder.IDENTITY);
    Buffer get = Buffer.buffer(GET);
    return () ->
        client
            .request(server, range)
            .compose(request -> request.send(get).compose(GrpcClientResponse::last));
  }

  private void measure(String name, Supplier<Future<?>> get) {
    long allBefore = cpuNanosOfAllThreads();
    long clientBefore = cpuNanosOfClient();
    long start = System.nanoTime();
    await(onLoop(() -> new Gets(get).start()));
    long elapsed = System.nanoTime() - start;
    long client = cpuNanosOfClient() - clientBefore;
    long member = cpuNanosOfAllThreads() - allBefore - client;
    System.out.printf(
        Locale.ROOT,
        "%-28s client %5.1f us, member %5.1f us, %7.0f gets/s%n",
        name,
        client / 1e3 / CALLS,
        member / 1e3 / CALLS,
        CALLS * 1e9 / elapsed);
  }

  private long cpuNanosOfClient() {
    return await(onLoop(() -> Future.succeededFuture(THREADS.getCurrentThreadCpuTime())));
  }

  /** Leaves out the garbage collector and the JIT compiler, which have no Java threads. */
  private static long cpuNanosOfAllThreads() {
    return Arrays.stream(THREADS.getAllThreadIds()).map(THREADS::getThreadCpuTime).sum();
  }

  private <T> Future<T> onLoop(Supplier<Future<T>> work) {
    return Future.future(promise -> loop.runOnContext(none -> work.get().onComplete(promise)));
  }

  /** Makes the calls of one round. */
  private static final class Gets {
    private final Supplier<Future<?>> get;
    private final Promise<Void> done = Promise.promise();
    private int answered;

    Gets(Supplier<Future<?>> get) {
      this.get = get;
    }

    Future<Void> start() {
      for (int i = 0; i < IN_FLIGHT; i++) {
        send();
      }
      return done.future();
    }

    private void send() {
      get.get().onComplete(answer -> onAnswer(), done::tryFail);
    }

    private void onAnswer() {
      answered++;
      if (answered == CALLS) {
        done.complete();
      } else if (answered + IN_FLIGHT <= CALLS) {
        send();
      }
    }
  }
}

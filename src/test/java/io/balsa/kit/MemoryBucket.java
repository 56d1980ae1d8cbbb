package io.balsa.kit;

import static io.balsa.kit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Serves one S3 bucket from memory, and lets a test choose a fault for each request. It checks no
 * signatures. Like MinIO, it forgets an upload that is complete, and lists no uploads by prefix.
 */
public final class MemoryBucket implements AutoCloseable {
  private static final int PAGE_KEYS = 3;
  private static final String ETAG = "<ETag>\"1\"</ETag>";

  public enum Operation {
    LIST,
    LIST_UPLOADS,
    HEAD,
    GET,
    PUT,
    COPY,
    DELETE,
    CREATE_UPLOAD,
    UPLOAD_PART,
    COPY_PART,
    COMPLETE_UPLOAD,
    ABORT_UPLOAD
  }

  public enum Fault {
    NONE,
    /** Neither carries out the request nor responds. */
    HANG,
    /** Carries out the request, but does not respond. */
    LOST_RESPONSE,
    /** Responds with 500, which the SDK retries. */
    SERVER_ERROR,
    /** Responds with 403, which the SDK does not retry. */
    REFUSAL,
    /** Does nothing, and responds with 200 and no body. */
    EMPTY_200,
    /** Carries out the request, and responds with the first half of the body. */
    HALF_RESPONSE,
    /** Stores only the first half of the data, and reports a success. */
    HALF_STORED
  }

  /**
   * A request that has arrived.
   *
   * @param part the number of an uploaded part, or the range of a read; otherwise null
   * @param roundTrips one more than the highest such number among the requests that were answered
   *     before it arrived. Requests that are in flight together therefore count once
   */
  public record Request(
      Operation operation, String key, String part, String accessKey, int roundTrips) {}

  private record Response(int status, Map<String, String> headers, ByteBuf body) {
    static Response of(int status, String text) {
      return new Response(
          status, Map.of("ETag", "\"1\""), Unpooled.wrappedBuffer(text.getBytes(UTF_8)));
    }

    static Response xml(String element, String contents) {
      return of(200, "<" + element + ">" + contents + "</" + element + ">");
    }

    static Response error(int status, String code) {
      return of(status, "<Error><Code>" + code + "</Code></Error>");
    }
  }

  private final Vertx vertx;
  private final HttpServer server;
  private final SortedMap<String, ByteBuf> objects = new ConcurrentSkipListMap<>();
  private final Map<String, SortedMap<Integer, ByteBuf>> uploads = new HashMap<>();
  private final List<Request> requests = new CopyOnWriteArrayList<>();
  private volatile Function<Request, Fault> faults = request -> Fault.NONE;
  private volatile long delayMillis;
  private int answeredRoundTrips;
  private int uploadIds;

  public MemoryBucket(Vertx vertx) {
    this.vertx = vertx;
    server =
        await(
            vertx
                .createHttpServer(new HttpServerOptions().setHandle100ContinueAutomatically(true))
                .requestHandler(http -> http.body().onSuccess(body -> serve(http, body)))
                .listen(0, "127.0.0.1"));
  }

  /** Returns the SDK's system properties for a client of this server. */
  public Map<String, String> properties() {
    return S3Server.properties("http://127.0.0.1:" + server.actualPort());
  }

  /** Sets the function that chooses each request's fault. It is called on one thread. */
  public void inject(Function<Request, Fault> faults) {
    this.faults = faults;
  }

  public void delayResponses(long millis) {
    delayMillis = millis;
  }

  /** Returns the requests so far. The caller may clear the list. */
  public List<Request> requests() {
    return requests;
  }

  public List<String> keys() {
    return List.copyOf(objects.keySet());
  }

  public Optional<byte[]> get(String key) {
    return Optional.ofNullable(objects.get(key)).map(ByteBufUtil::getBytes);
  }

  public void put(String key, byte[] data) {
    objects.put(key, Unpooled.wrappedBuffer(data));
  }

  public void clear() {
    objects.clear();
    requests.clear();
  }

  private void serve(HttpServerRequest http, Buffer body) {
    String key = http.getParam("prefix", keyOf(http.path()));
    String accessKey = http.getHeader("Authorization").replaceAll(".*Credential=|/.*", "");
    String part = Objects.toString(http.getParam("partNumber"), http.getHeader("Range"));
    Request request = new Request(operationOf(http), key, part, accessKey, answeredRoundTrips + 1);
    requests.add(request);
    Fault fault = faults.apply(request);
    Response response =
        switch (fault) {
          case HANG, EMPTY_200 -> new Response(200, Map.of(), Unpooled.EMPTY_BUFFER);
          case SERVER_ERROR -> Response.error(500, "InternalError");
          case REFUSAL -> Response.error(403, "AccessDenied");
          case NONE, LOST_RESPONSE, HALF_RESPONSE, HALF_STORED ->
              carryOut(request, http, body, fault == Fault.HALF_STORED);
        };
    if (fault == Fault.HANG || fault == Fault.LOST_RESPONSE) {
      return;
    }
    Runnable respond =
        () -> {
          answeredRoundTrips = Math.max(answeredRoundTrips, request.roundTrips());
          http.response().setStatusCode(response.status()).headers().addAll(response.headers());
          ByteBuf sent = fault == Fault.HALF_RESPONSE ? half(response.body()) : response.body();
          http.response().end(Buffer.buffer(ByteBufUtil.getBytes(sent)));
        };
    if (delayMillis == 0) {
      respond.run();
    } else {
      vertx.setTimer(delayMillis, timer -> respond.run());
    }
  }

  private static String keyOf(String path) {
    return URLDecoder.decode(path, UTF_8).replaceFirst("^/?[^/]*/?", "");
  }

  private static ByteBuf half(ByteBuf data) {
    return data.slice(0, data.readableBytes() / 2);
  }

  private static Operation operationOf(HttpServerRequest http) {
    boolean isOfUpload = http.params().contains("uploadId");
    boolean isCopy = http.headers().contains("x-amz-copy-source");
    return switch (http.method().name()) {
      case "HEAD" -> Operation.HEAD;
      case "POST" -> isOfUpload ? Operation.COMPLETE_UPLOAD : Operation.CREATE_UPLOAD;
      case "DELETE" -> isOfUpload ? Operation.ABORT_UPLOAD : Operation.DELETE;
      case "PUT" ->
          isOfUpload
              ? (isCopy ? Operation.COPY_PART : Operation.UPLOAD_PART)
              : (isCopy ? Operation.COPY : Operation.PUT);
      default ->
          http.params().contains("list-type")
              ? Operation.LIST
              : http.params().contains("uploads") ? Operation.LIST_UPLOADS : Operation.GET;
    };
  }

  private Response carryOut(
      Request request, HttpServerRequest http, Buffer body, boolean storesHalf) {
    String key = request.key();
    String uploadId = http.getParam("uploadId");
    if (uploadId != null && !uploads.containsKey(uploadId)) {
      return Response.error(404, "NoSuchUpload");
    }
    ByteBuf data = dataOf(request, http, body);
    if (data == null) {
      return Response.error(404, "NoSuchKey");
    }
    ByteBuf stored = storesHalf ? half(data) : data;
    return switch (request.operation()) {
      case LIST -> list(key, http.getParam("continuation-token", ""));
      case LIST_UPLOADS ->
          Response.xml("ListMultipartUploadsResult", "<IsTruncated>false</IsTruncated>");
      case HEAD ->
          new Response(
              200,
              Map.of(
                  "Content-Length", Integer.toString(data.readableBytes()),
                  "Last-Modified", "Tue, 01 Jan 2030 12:00:00 GMT",
                  "ETag", "\"1\""),
              Unpooled.EMPTY_BUFFER);
      case GET -> new Response(206, Map.of(), range(data, http.getHeader("Range")));
      case PUT -> {
        if (http.headers().contains("If-None-Match") && objects.containsKey(key)) {
          yield Response.error(412, "PreconditionFailed");
        }
        objects.put(key, stored);
        yield Response.of(200, "");
      }
      case COPY -> {
        objects.put(key, stored);
        yield Response.xml("CopyObjectResult", ETAG);
      }
      case DELETE -> {
        objects.remove(key);
        yield Response.of(204, "");
      }
      case CREATE_UPLOAD -> {
        String id = Integer.toString(++uploadIds);
        uploads.put(id, new TreeMap<>());
        yield Response.xml("InitiateMultipartUploadResult", "<UploadId>" + id + "</UploadId>");
      }
      case UPLOAD_PART, COPY_PART -> {
        uploads.get(uploadId).put(Integer.parseInt(http.getParam("partNumber")), stored);
        yield request.operation() == Operation.COPY_PART
            ? Response.xml("CopyPartResult", ETAG)
            : Response.of(200, "");
      }
      case COMPLETE_UPLOAD -> {
        uploads.remove(uploadId);
        objects.put(key, stored);
        yield Response.xml("CompleteMultipartUploadResult", ETAG);
      }
      case ABORT_UPLOAD -> {
        uploads.remove(uploadId);
        yield Response.of(204, "");
      }
    };
  }

  /** Returns the data that a request reads or writes, or null if its object is missing. */
  private ByteBuf dataOf(Request request, HttpServerRequest http, Buffer body) {
    return switch (request.operation()) {
      case HEAD, GET -> objects.get(request.key());
      case COPY, COPY_PART ->
          Optional.ofNullable(objects.get(keyOf(http.getHeader("x-amz-copy-source"))))
              .map(source -> range(source, http.getHeader("x-amz-copy-source-range")))
              .orElse(null);
      case COMPLETE_UPLOAD ->
          Unpooled.wrappedBuffer(
              Integer.MAX_VALUE,
              uploads.get(http.getParam("uploadId")).values().toArray(ByteBuf[]::new));
      default -> Unpooled.wrappedBuffer(body.getBytes());
    };
  }

  private static ByteBuf range(ByteBuf data, String header) {
    String range = Objects.toString(header, "bytes=0-" + (data.readableBytes() - 1));
    int dash = range.indexOf('-');
    int first = Integer.parseInt(range.substring("bytes=".length(), dash));
    return data.slice(first, Integer.parseInt(range.substring(dash + 1)) + 1 - first);
  }

  private Response list(String prefix, String after) {
    List<String> rest =
        keys().stream().filter(key -> key.startsWith(prefix) && key.compareTo(after) > 0).toList();
    String contents =
        rest.stream()
            .limit(PAGE_KEYS)
            .map(key -> "<Contents><Key>" + key + "</Key></Contents>")
            .collect(Collectors.joining());
    String end =
        rest.size() > PAGE_KEYS
            ? "<IsTruncated>true</IsTruncated><NextContinuationToken>%s</NextContinuationToken>"
                .formatted(rest.get(PAGE_KEYS - 1))
            : "<IsTruncated>false</IsTruncated>";
    return Response.xml("ListBucketResult", contents + end);
  }

  @Override
  public void close() {
    await(server.close());
  }
}

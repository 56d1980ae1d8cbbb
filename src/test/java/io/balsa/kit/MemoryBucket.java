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
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Serves one S3 bucket from memory, and lets a test choose a fault for each request. It checks no
 * signatures. Like MinIO, it forgets an upload that is complete, and lists no uploads by prefix.
 *
 * <p>It follows these pages of the Amazon S3 API Reference:
 *
 * <ul>
 *   <li>UploadPart: a part overwrites an earlier part with the same number.
 *   <li>CompleteMultipartUpload: an ETag that does not match its part gets 400 InvalidPart, and an
 *       upload that is completed or aborted gets 404 NoSuchUpload.
 *   <li>ListParts: a truncated page names the marker for the next page.
 *   <li>PutObject: with If-None-Match, an existing key gets 412.
 *   <li>Object: with SSE-KMS, an ETag is not a digest of the data. So each write gets a new ETag
 *       here, and a read with an outdated If-Match fails (User Guide, "Conditional requests").
 * </ul>
 */
public final class MemoryBucket implements AutoCloseable {
  private static final int PAGE_KEYS = 3;
  private static final Pattern NAMED_ETAG = Pattern.compile("<ETag>\\D*(\\d+)");

  public enum Operation {
    LIST,
    LIST_UPLOADS,
    LIST_PARTS,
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

  private record Stored(ByteBuf data, int version) {
    String eTag() {
      return "\"" + version + "\"";
    }

    String eTagElement() {
      return "<ETag>" + eTag() + "</ETag>";
    }
  }

  private record Response(int status, Map<String, String> headers, ByteBuf body) {
    static Response of(int status, String text) {
      return new Response(status, Map.of(), Unpooled.wrappedBuffer(text.getBytes(UTF_8)));
    }

    static Response written(Stored stored) {
      return new Response(200, Map.of("ETag", stored.eTag()), Unpooled.EMPTY_BUFFER);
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
  private final SortedMap<String, Stored> objects = new ConcurrentSkipListMap<>();
  private final Map<String, NavigableMap<Integer, Stored>> uploads = new HashMap<>();
  private final List<Request> requests = new CopyOnWriteArrayList<>();
  private final AtomicInteger versions = new AtomicInteger();
  private volatile Function<Request, Fault> faults = request -> Fault.NONE;
  private volatile long delayMillis;
  private int answeredRoundTrips;
  private int uploadIds;
  private Runnable arriving;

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

  /**
   * Returns an action that carries out a copy of the request whose fault is being chosen, and drops
   * the response. Call this method and the action only from the function that chooses faults.
   */
  public Runnable copyOfRequest() {
    return arriving;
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
    return Optional.ofNullable(objects.get(key)).map(Stored::data).map(ByteBufUtil::getBytes);
  }

  public void put(String key, byte[] data) {
    objects.put(key, new Stored(Unpooled.wrappedBuffer(data), versions.incrementAndGet()));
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
    arriving = () -> carryOut(request, http, body, /* storesHalf= */ false);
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
          isOfUpload
              ? Operation.LIST_PARTS
              : http.params().contains("list-type")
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
    Stored stored = new Stored(storesHalf ? half(data) : data, versions.incrementAndGet());
    return switch (request.operation()) {
      case LIST -> list(key, http.getParam("continuation-token", ""));
      case LIST_UPLOADS ->
          Response.xml("ListMultipartUploadsResult", "<IsTruncated>false</IsTruncated>");
      case LIST_PARTS ->
          listParts(
              uploads
                  .get(uploadId)
                  .tailMap(Integer.parseInt(http.getParam("part-number-marker", "0")), false));
      case HEAD ->
          new Response(
              200,
              Map.of(
                  "Content-Length", Integer.toString(data.readableBytes()),
                  "Last-Modified", "Tue, 01 Jan 2030 12:00:00 GMT",
                  "ETag", objects.get(key).eTag()),
              Unpooled.EMPTY_BUFFER);
      case GET -> {
        String expected = http.getHeader("If-Match");
        yield expected == null || expected.equals(objects.get(key).eTag())
            ? new Response(206, Map.of(), range(data, http.getHeader("Range")))
            : Response.error(412, "PreconditionFailed");
      }
      case PUT -> {
        if (http.headers().contains("If-None-Match") && objects.containsKey(key)) {
          yield Response.error(412, "PreconditionFailed");
        }
        objects.put(key, stored);
        yield Response.written(stored);
      }
      case COPY -> {
        objects.put(key, stored);
        yield Response.xml("CopyObjectResult", stored.eTagElement());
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
            ? Response.xml("CopyPartResult", stored.eTagElement())
            : Response.written(stored);
      }
      case COMPLETE_UPLOAD -> {
        List<Integer> named =
            NAMED_ETAG
                .matcher(body.toString())
                .results()
                .map(tag -> Integer.valueOf(tag.group(1)))
                .toList();
        if (!named.equals(uploads.get(uploadId).values().stream().map(Stored::version).toList())) {
          yield Response.error(400, "InvalidPart");
        }
        uploads.remove(uploadId);
        objects.put(key, stored);
        yield Response.xml("CompleteMultipartUploadResult", stored.eTagElement());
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
      case HEAD, GET ->
          Optional.ofNullable(objects.get(request.key())).map(Stored::data).orElse(null);
      case COPY, COPY_PART ->
          Optional.ofNullable(objects.get(keyOf(http.getHeader("x-amz-copy-source"))))
              .map(source -> range(source.data(), http.getHeader("x-amz-copy-source-range")))
              .orElse(null);
      case COMPLETE_UPLOAD ->
          Unpooled.wrappedBuffer(
              Integer.MAX_VALUE,
              uploads.get(http.getParam("uploadId")).values().stream()
                  .map(Stored::data)
                  .toArray(ByteBuf[]::new));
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

  private static Response listParts(SortedMap<Integer, Stored> rest) {
    List<Integer> page = rest.keySet().stream().limit(PAGE_KEYS).toList();
    String parts =
        page.stream()
            .map(
                number ->
                    "<Part><PartNumber>%d</PartNumber>%s</Part>"
                        .formatted(number, rest.get(number).eTagElement()))
            .collect(Collectors.joining());
    String end =
        rest.size() > PAGE_KEYS
            ? "<IsTruncated>true</IsTruncated><NextPartNumberMarker>%d</NextPartNumberMarker>"
                .formatted(page.getLast())
            : "<IsTruncated>false</IsTruncated>";
    return Response.xml("ListPartsResult", parts + end);
  }

  @Override
  public void close() {
    await(server.close());
  }
}

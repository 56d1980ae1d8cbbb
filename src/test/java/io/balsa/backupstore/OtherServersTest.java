package io.balsa.backupstore;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.kit.TempVertx;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * Tests the S3 backup store against a scripted server. It covers responses that SeaweedFS, the S3
 * server of the other tests, never gives.
 */
@Tag("extended")
class OtherServersTest {
  private static final String NO_OBJECTS = "<ListBucketResult></ListBucketResult>";

  @TempVertx private static Vertx vertx;

  private record Response(int status, String body) {}

  private final Queue<Response> script = new ConcurrentLinkedQueue<>();
  private final List<HttpServerRequest> requests = new CopyOnWriteArrayList<>();
  private final HttpServer server =
      await(
          vertx
              .createHttpServer(new HttpServerOptions().setHandle100ContinueAutomatically(true))
              .requestHandler(request -> request.body().onSuccess(body -> respond(request)))
              .listen(0, "127.0.0.1"));
  private final Map<String, String> properties =
      Map.of(
          "aws.endpointUrlS3",
          "http://127.0.0.1:" + server.actualPort(),
          "aws.region",
          "us-east-1",
          "aws.accessKeyId",
          "the-key",
          "aws.secretAccessKey",
          "the-secret");
  private final BackupStores stores = new BackupStores(Optional.empty());
  private BackupStore store;

  @BeforeEach
  void open() throws IOException {
    properties.forEach(System::setProperty);
    store = stores.open("s3://bucket/p", () -> false);
  }

  @AfterEach
  void close() {
    stores.close();
    properties.keySet().forEach(System::clearProperty);
    await(server.close());
  }

  private void respond(HttpServerRequest request) {
    requests.add(request);
    Response response = Objects.requireNonNullElse(script.poll(), new Response(200, ""));
    request
        .response()
        .setStatusCode(response.status())
        .putHeader("Date", "Tue, 01 Jan 2030 12:00:00 GMT")
        .putHeader("x-amz-bucket-region", "eu-west-3")
        .end(response.body());
  }

  private void refuseNext(int status, String code) {
    script.add(
        new Response(status, "<Error><Code>" + code + "</Code><Message>the-key</Message></Error>"));
  }

  @Test
  void aThrottledUploadIsRepeatedAndNeedsNoNewerChecksum() throws Exception {
    refuseNext(503, "SlowDown");
    refuseNext(503, "SlowDown");

    try (BackupStore.Output output = store.create("a", 0)) {
      output.write(ByteBuffer.allocate(100), 0);
      output.finish();
    }

    assertThat(requests).extracting(HttpServerRequest::bytesRead).containsExactly(100L, 100L, 100L);
    assertThat(requests.get(2).headers().names())
        .noneMatch(name -> name.matches("(?i).*(checksum|trailer).*"));
  }

  @Test
  void aWrongRegionNamesTheRightRegion() {
    refuseNext(301, "PermanentRedirect");

    assertThatThrownBy(store::list)
        .hasMessage(
            "the bucket is in another region; set AWS_REGION=eu-west-3 (301 PermanentRedirect)");
  }

  @Test
  void aServerWithoutConditionalWritesStillGetsItsMark() throws IOException {
    refuseNext(501, "NotImplemented");
    script.add(new Response(200, NO_OBJECTS));

    assertThat(store.createEmpty("a.last")).isTrue();
    assertThat(requests.get(2).getHeader("If-None-Match")).isNull();
  }

  @Test
  void onlyBalsasUploadsThatAreOldByTheServersClockAreAborted() throws Exception {
    String upload =
        "<Upload><Key>p/%s</Key><UploadId>1</UploadId><Initiated>2030-01-01T%s:00Z</Initiated></Upload>";
    script.add(new Response(200, NO_OBJECTS));
    script.add(
        new Response(
            200,
            "<ListMultipartUploadsResult>"
                + upload.formatted("old.tmp", "07:59")
                + upload.formatted("recent.tmp", "08:01")
                + upload.formatted("balsa-1.db", "07:59")
                + upload.formatted("video.mp4", "01:00")
                + "</ListMultipartUploadsResult>"));

    try (BackupStore.Output output = store.create("a", 0)) {
      output.discardOlder(name -> name.endsWith(".tmp"), Duration.ofHours(4));
    }

    assertThat(requests.subList(2, requests.size()))
        .extracting(HttpServerRequest::path)
        .containsExactly("/bucket/p/old.tmp", "/bucket/p/balsa-1.db");
  }

  @Test
  void aSuppliedClientNeedsNoNewerChecksumEither() throws Exception {
    script.add(
        new Response(
            200,
            "<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>"));
    try (S3Client supplied = S3Client.create()) {
      BackupStore bucket =
          new BackupStores(Optional.of(supplied)).open("s3://bucket/p", () -> false);
      try (BackupStore.Output output = bucket.create("a", 0)) {
        output.write(ByteBuffer.allocate(6 << 20), 0);
      }
      bucket.createEmpty("a.last");
    }

    assertThat(requests)
        .filteredOn(request -> request.method().name().equals("PUT"))
        .hasSize(2)
        .flatMap(request -> request.headers().names())
        .noneMatch(name -> name.matches("(?i).*(checksum|trailer).*"));
  }
}

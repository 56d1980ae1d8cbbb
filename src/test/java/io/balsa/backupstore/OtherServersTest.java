package io.balsa.backupstore;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.engine.backup.Progress;
import io.balsa.kit.TempVertx;
import io.balsa.restore.BackupSource;
import io.balsa.storage.file.StoreFile;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * Tests the S3 backup store against a scripted server. It covers responses that the real S3 servers
 * of the other tests never give.
 */
@Tag("extended")
class OtherServersTest {
  private static final String NO_OBJECTS =
      "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>";
  private static final String NEW_UPLOAD =
      "<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>";

  // On a busy machine, a repeated request would take the next request's response from the script.
  private static final BucketLimits PATIENT =
      new BucketLimits(Duration.ofHours(1), 5 << 20, 128 << 20, 2 << 20, 0);

  @TempVertx private static Vertx vertx;

  private record Response(int status, String body, long objectBytes) {
    Response(int status, String body) {
      this(status, body, 0);
    }
  }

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
  private final BackupStores stores = new BackupStores(Optional.empty(), PATIENT);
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
    if (response.objectBytes() > 0) {
      request.response().putHeader("Content-Length", Long.toString(response.objectBytes()));
    }
    request
        .response()
        .setStatusCode(response.status())
        .putHeader("Date", "Tue, 01 Jan 2030 12:00:00 GMT")
        .putHeader("Last-Modified", "Tue, 01 Jan 2030 12:00:00 GMT")
        .putHeader("ETag", "1")
        .putHeader("x-amz-bucket-region", "eu-west-3")
        .end(response.body());
  }

  private void refuseNext(int status, String code) {
    refuseNext(status, code, "");
  }

  private void refuseNext(int status, String code, String text) {
    script.add(
        new Response(
            status,
            "<Error><Code>%s</Code><Message>the-key %s</Message></Error>".formatted(code, text)));
  }

  /** Scripts a rename up to its first {@code UploadPartCopy}. */
  private void beginCopyOf(long bytes) {
    script.add(new Response(200, "", bytes));
    script.add(new Response(200, NEW_UPLOAD));
  }

  private List<String> requestLines() {
    return requests.stream().map(request -> request.method() + " " + request.uri()).toList();
  }

  /** A server that does not know the call may take it for an empty upload, and respond with 200. */
  @ParameterizedTest
  @CsvSource({
    "501, <Error><Code>NotImplemented</Code></Error>, 1",
    "400, <Error><Code>InvalidArgument</Code></Error>, 1",
    "200, '', 3"
  })
  void aLargeObjectIsCopiedWholeIfTheServerCopiesNoPart(int status, String body, int attempts)
      throws Exception {
    beginCopyOf(200 << 20);
    script.addAll(Collections.nCopies(attempts, new Response(status, body)));
    refuseNext(403, "AccessDenied"); // A failed abort only wastes storage.
    script.add(new Response(200, "<CopyObjectResult><ETag>1</ETag></CopyObjectResult>"));
    script.add(new Response(200, "", 200 << 20));

    store.rename("a.tmp", "a.db", Progress.NONE);

    assertThat(requestLines())
        .endsWith(
            "DELETE /bucket/p/a.db?uploadId=1",
            "PUT /bucket/p/a.db",
            "HEAD /bucket/p/a.db",
            "DELETE /bucket/p/a.tmp");
  }

  @Test
  void anObjectThatIsTooLargeForOneCopyNamesBothCallsAndTheLimit() {
    beginCopyOf(6L << 30);
    refuseNext(501, "NotImplemented");
    script.add(new Response(204, ""));
    refuseNext(400, "EntityTooLarge");

    assertThatThrownBy(() -> store.rename("a.tmp", "a.db", Progress.NONE))
        .hasMessageContainingAll(
            "s3://bucket/p/a.db",
            "6144 MiB",
            "UploadPartCopy",
            "501 NotImplemented",
            "CopyObject",
            "400 EntityTooLarge",
            "5 GB");
  }

  @Test
  void aFailureOfALaterPartIsReportedAndAbortsTheCopy() {
    beginCopyOf(200 << 20);
    script.add(new Response(200, "<CopyPartResult><ETag>1</ETag></CopyPartResult>"));
    refuseNext(403, "InvalidAccessKeyId"); // The SDK would retry after an ExpiredToken.

    assertThatThrownBy(() -> store.rename("a.tmp", "a.db", Progress.NONE))
        .hasMessageContaining("rejects the credentials");
    assertThat(requestLines())
        .contains("DELETE /bucket/p/a.db?uploadId=1")
        .doesNotContain("DELETE /bucket/p/a.tmp");
  }

  @Test
  void aCopyThatIsReportedButDoesNotExistKeepsItsSource() {
    script.add(new Response(200, "", 100));
    script.add(new Response(200, "<CopyObjectResult><ETag>1</ETag></CopyObjectResult>"));
    script.addAll(Collections.nCopies(4, new Response(404, "")));

    assertThatThrownBy(() -> store.rename("a.tmp", "a.db", Progress.NONE))
        .hasMessageContainingAll("s3://bucket/p/a.db", "the object does not exist");
    assertThat(requestLines()).noneMatch(line -> line.startsWith("DELETE"));
  }

  @ParameterizedTest
  @CsvSource({
    "'', has no IsTruncated",
    "<Error><Code>InternalError</Code></Error>, has no IsTruncated",
    "<ListBucketResult><IsTruncated>false</IsTruncated><Cont, is not well-formed XML",
    "<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>, has no NextContinuationToken",
    "<ListBucketResult><IsTruncated>true</IsTruncated><NextContinuationToken>a</NextContinuationToken></ListBucketResult>, repeats the previous page"
  })
  void anIncompleteListingIsNotAnEmptyBucket(String body, String flaw) {
    script.addAll(Collections.nCopies(4, new Response(200, body)));

    assertThatThrownBy(store::list).hasMessageContainingAll("cannot be listed", flaw);
  }

  @Test
  void aWholeObjectIsNotTakenForARange() throws IOException {
    script.add(new Response(200, "", (2 << 20) + 1));
    script.addAll(Collections.nCopies(3, new Response(200, "x".repeat((2 << 20) + 1))));

    try (StoreFile file = store.open("a")) {
      assertThatThrownBy(() -> file.read(ByteBuffer.allocate(1), 2 << 20))
          .hasMessageContaining("does not match the requested range");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "403, AccessDenied, may not perform: kms:GenerateDataKey on arn:aws:kms:eu-west-3:1:key/2, grant the permission kms:GenerateDataKey",
    "403, AccessDenied, may not perform: kms:Decrypt with an explicit deny, grant the permission kms:Decrypt",
    "400, KMS.DisabledException, '', KMS key cannot be used",
    "400, kms:KeyNotFound, '', (400 kms:KeyNotFound)",
    "403, AccessDenied, may not perform: s3:PutObject with an explicit deny, no encryption header"
  })
  void aRefusalThatConcernsEncryptionNamesItsCause(
      int status, String code, String text, String advice) {
    refuseNext(status, code, text);

    assertThatThrownBy(() -> store.createEmpty("a"))
        .hasMessageContaining(advice)
        .hasMessageNotContaining("the-key");
  }

  @Test
  void everyFailureNamesItsObject() {
    for (int i = 0; i < 4; i++) {
      refuseNext(403, "AccessDenied");
    }

    assertThatThrownBy(store::list).hasMessageStartingWith("s3://bucket/p cannot be listed: ");
    assertThatThrownBy(() -> store.open("a"))
        .hasMessageStartingWith("s3://bucket/p/a cannot be read: ");
    assertThatThrownBy(() -> store.delete("a"))
        .hasMessageStartingWith("s3://bucket/p/a cannot be deleted: ");
    assertThatThrownBy(() -> store.create("a", 0).write(ByteBuffer.allocate(6 << 20), 0))
        .hasMessageStartingWith("s3://bucket/p/a cannot be written: ");
  }

  @Test
  void aUrlThatEndsInDbIsMissingOnlyIfItsPrefixCanBeListed() {
    BackupSource source = new BackupSource(stores, Progress.NONE);
    refuseNext(404, "NoSuchKey");
    refuseNext(403, "AccessDenied");

    assertThat(source.list("s3://bucket/orders.db").orElseThrow().failure())
        .contains("s3:ListBucket");
  }

  @Test
  void anObjectThatEndsInDbNeedsNoPermissionToList() {
    script.add(new Response(200, "", 1));

    assertThat(new BackupSource(stores, Progress.NONE).list("s3://bucket/saved.db")).isEmpty();
    assertThat(requestLines()).noneMatch(line -> line.contains("list-type"));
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
        .hasMessageEndingWith(
            "the bucket is in another region; set AWS_REGION=eu-west-3 (301 PermanentRedirect)");
  }

  @Test
  void aServerWithoutConditionalWritesStillGetsItsMark() throws IOException {
    refuseNext(501, "NotImplemented");
    script.add(new Response(200, NO_OBJECTS));

    assertThat(store.createEmpty("a.last")).isTrue();
    assertThat(requests.get(2).getHeader("If-None-Match")).isNull();
  }

  /** The S3 API Reference for PutObject says to retry after a 409. */
  @Test
  void aMarkThatMeetsAConflictIsWrittenAgain() throws IOException {
    refuseNext(409, "ConditionalRequestConflict");

    assertThat(store.createEmpty("a.keep")).isTrue();
    assertThat(requestLines()).containsExactly("PUT /bucket/p/a.keep", "PUT /bucket/p/a.keep");
  }

  @Test
  void aRepeatedAbortFindsNoUploadAndSucceeds() throws Exception {
    script.add(new Response(200, NEW_UPLOAD));
    script.add(new Response(200, ""));
    refuseNext(500, "InternalError");
    refuseNext(404, "NoSuchUpload");

    try (BackupStore.Output output = store.create("a", 0)) {
      output.write(ByteBuffer.allocate(6 << 20), 0);
    }

    assertThat(requestLines())
        .endsWith("DELETE /bucket/p/a?uploadId=1", "DELETE /bucket/p/a?uploadId=1");
  }

  @ParameterizedTest
  @CsvSource({"2, (400 InvalidPart)", "1, 'has 1 parts, not 2'", "0, s3:ListMultipartUploadParts"})
  void aCompletionThatTheListedPartsCannotMendFails(int listed, String reason) {
    beginCopyOf(200 << 20);
    script.addAll(
        Collections.nCopies(
            2, new Response(200, "<CopyPartResult><ETag>1</ETag></CopyPartResult>")));
    String parts = "<Part><PartNumber>1</PartNumber><ETag>2</ETag></Part>".repeat(listed);
    Response listing =
        new Response(listed == 0 ? 403 : 200, "<ListPartsResult>" + parts + "</ListPartsResult>");
    for (int i = 0; i < 5; i++) {
      refuseNext(400, "InvalidPart");
      script.addAll(Collections.nCopies(listed == 1 ? 3 : 1, listing));
    }

    assertThatThrownBy(() -> store.rename("a.tmp", "a.db", Progress.NONE))
        .hasMessageContaining(reason);
    assertThat(requestLines()).doesNotContain("DELETE /bucket/p/a.tmp");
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
    script.add(new Response(200, NEW_UPLOAD));
    try (S3Client supplied = S3Client.create()) {
      BackupStore bucket =
          new BackupStores(Optional.of(supplied), PATIENT).open("s3://bucket/p", () -> false);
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

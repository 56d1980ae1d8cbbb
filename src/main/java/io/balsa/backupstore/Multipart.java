package io.balsa.backupstore;

import static io.balsa.backupstore.BucketAction.LIST_PARTS;
import static io.balsa.backupstore.BucketAction.PUT;
import static io.balsa.backupstore.BucketException.required;

import java.io.Closeable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.CopyPartResult;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Performs one S3 multipart upload. The upload starts when the first part is added, and is aborted
 * if this object is closed before completion.
 */
final class Multipart implements Closeable {
  // S3 allows 10,000 parts. The rest is a margin, because the size may be an estimate.
  private static final int PARTS_PLANNED = 9_000;
  private static final int COMPLETIONS_MAX = 5;

  private final BucketStore store;
  private final String name;
  private final String bucket;
  private final String key;
  private final List<CompletedPart> parts = new ArrayList<>();
  private final Queue<BucketRequest<String>> inFlight = new ArrayDeque<>(); // They follow parts.
  private RequestWindow window; // Null before the first uploaded part.
  private String uploadId; // Null before the first part.
  private long bytes;
  private boolean isComplete;

  Multipart(BucketStore store, String name) {
    this.store = store;
    this.name = name;
    this.bucket = store.url().bucket();
    this.key = store.url().keyOf(name);
  }

  static long partBytes(long totalBytes, long least) {
    return Math.max(least, totalBytes / PARTS_PLANNED);
  }

  boolean isEmpty() {
    return parts.isEmpty() && inFlight.isEmpty();
  }

  /** Starts to upload a part, and returns when there is room for another. */
  void uploadPart(RequestBody body) throws BucketException {
    long length = body.optionalContentLength().orElseThrow();
    int number = nextPart(length);
    if (window == null) {
      window = new RequestWindow(store.limits(), length);
    }
    inFlight.add(
        store.start(
            PUT,
            name,
            s3 ->
                required(
                    "ETag",
                    s3.uploadPart(
                            part ->
                                part.bucket(bucket)
                                    .key(key)
                                    .uploadId(uploadId)
                                    .partNumber(number)
                                    .overrideConfiguration(BucketClient.UPLOAD),
                            body)
                        .eTag())));
    while (inFlight.size() >= window.size()) {
      add(window.await(inFlight.remove()));
    }
  }

  void copyPart(String source, long from, long length) throws BucketException {
    int number = nextPart(length);
    add(
        store.sendCopy(
            name,
            length,
            s3 -> {
              CopyPartResult result =
                  s3.uploadPartCopy(
                          part ->
                              part.sourceBucket(bucket)
                                  .sourceKey(store.url().keyOf(source))
                                  .copySourceRange(BucketStore.range(from, length))
                                  .destinationBucket(bucket)
                                  .destinationKey(key)
                                  .uploadId(uploadId)
                                  .partNumber(number))
                      .copyPartResult();
              // A server that does not know the call may take it for the upload of an empty part.
              return required("ETag", required("CopyPartResult", result).eTag());
            }));
  }

  private int nextPart(long length) throws BucketException {
    if (uploadId == null) {
      uploadId =
          store.send(
              PUT,
              name,
              s3 ->
                  required(
                      "UploadId",
                      s3.createMultipartUpload(create -> create.bucket(bucket).key(key))
                          .uploadId()));
    }
    bytes += length;
    return parts.size() + inFlight.size() + 1;
  }

  private void add(String eTag) {
    parts.add(completed(parts.size() + 1, eTag));
  }

  private static CompletedPart completed(int number, String eTag) {
    return CompletedPart.builder().partNumber(number).eTag(eTag).build();
  }

  /**
   * Completes the upload. The late copy of a repeated request replaces its part with the same
   * bytes, which get another ETag if the bucket encrypts with KMS. The response with that ETag may
   * never arrive, so after a refusal this method asks the server for the parts' ETags.
   */
  void complete() throws BucketException {
    while (!inFlight.isEmpty()) {
      add(inFlight.remove().await());
    }
    for (int attempt = 1; !isComplete; attempt++) {
      List<CompletedPart> named = attempt == 1 ? parts : store.send(LIST_PARTS, name, this::stored);
      boolean isLast = attempt == COMPLETIONS_MAX;
      isComplete = store.sendCopy(name, bytes, s3 -> complete(s3, named, isLast));
    }
  }

  /** Returns false if the server has other ETags, and another attempt is left. */
  private boolean complete(S3Client s3, List<CompletedPart> named, boolean isLast)
      throws BucketException {
    try {
      required(
          "ETag",
          s3.completeMultipartUpload(
                  complete ->
                      complete
                          .bucket(bucket)
                          .key(key)
                          .uploadId(uploadId)
                          .multipartUpload(all -> all.parts(named)))
              .eTag());
    } catch (S3Exception e) {
      if (!isLast && "InvalidPart".equals(e.awsErrorDetails().errorCode())) {
        return false;
      } else if (e.statusCode() != 404) {
        throw e;
      }
      // Some servers forget an upload as soon as an earlier attempt has completed it.
      store.requireSize(s3, name, bytes);
    }
    return true;
  }

  private List<CompletedPart> stored(S3Client s3) throws BucketException {
    List<CompletedPart> found =
        s3
            .listPartsPaginator(list -> list.bucket(bucket).key(key).uploadId(uploadId))
            .parts()
            .stream()
            .map(part -> completed(part.partNumber(), part.eTag()))
            .toList();
    if (found.size() != parts.size()) {
      throw BucketException.incomplete("has " + found.size() + " parts, not " + parts.size());
    }
    return found;
  }

  @Override
  public void close() throws BucketException {
    inFlight.forEach(BucketRequest::cancel);
    if (uploadId != null && !isComplete) {
      store.abort(name, uploadId);
    }
  }
}

package io.balsa.backupstore;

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
    parts.add(CompletedPart.builder().partNumber(parts.size() + 1).eTag(eTag).build());
  }

  void complete() throws BucketException {
    while (!inFlight.isEmpty()) {
      add(inFlight.remove().await());
    }
    store.sendCopy(name, bytes, this::complete);
    isComplete = true;
  }

  private Object complete(S3Client s3) throws BucketException {
    try {
      return required(
          "ETag",
          s3.completeMultipartUpload(
                  complete ->
                      complete
                          .bucket(bucket)
                          .key(key)
                          .uploadId(uploadId)
                          .multipartUpload(all -> all.parts(parts)))
              .eTag());
    } catch (S3Exception e) {
      if (e.statusCode() != 404) {
        throw e;
      }
      // Some servers forget an upload as soon as an earlier attempt has completed it.
      return store.requireSize(s3, name, bytes);
    }
  }

  @Override
  public void close() throws BucketException {
    inFlight.forEach(BucketRequest::cancel);
    if (uploadId != null && !isComplete) {
      store.abort(name, uploadId);
    }
  }
}

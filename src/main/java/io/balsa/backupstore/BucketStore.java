package io.balsa.backupstore;

import static io.balsa.backupstore.BucketAction.ABORT;
import static io.balsa.backupstore.BucketAction.DELETE;
import static io.balsa.backupstore.BucketAction.GET;
import static io.balsa.backupstore.BucketAction.LIST;
import static io.balsa.backupstore.BucketAction.LIST_UPLOADS;
import static io.balsa.backupstore.BucketAction.PUT;
import static io.balsa.backupstore.BucketException.required;

import io.balsa.data.BucketUrl;
import io.balsa.data.Text;
import io.balsa.engine.backup.Progress;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.file.StoreFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CopyObjectResult;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.S3Response;

/**
 * Stores backups as objects directly below a prefix of an S3 bucket. The objects have the same
 * names and contents as the files in a backup directory.
 *
 * <p>The status 200 alone proves nothing, so each request checks its response for a field that only
 * a real result has. For example, a listing without {@code IsTruncated} is a failure, and not an
 * empty bucket.
 *
 * <p>A member aborts its own unfinished uploads, and those that other members began more than four
 * hours ago. MinIO does not list uploads by prefix, so there the upload of a killed member stays
 * until MinIO expires it.
 */
final class BucketStore implements BackupStore {
  private static final Logger LOG = LoggerFactory.getLogger(BucketStore.class);

  // A server is silent while it copies, so a copy gets the time that it would need at 100 MB/s.
  private static final long COPY_BYTES_PER_MILLI = 100_000;

  private final BucketClient client;
  private final BucketUrl url;
  private final BucketLimits limits;
  private final BooleanSupplier isCancelled;

  /**
   * A listed object or upload. Its age is measured by the server's clock, and is zero if the server
   * does not report the time.
   */
  private record Listed(String name, Duration age, String uploadId) {}

  BucketStore(
      BucketClient client, BucketUrl url, BucketLimits limits, BooleanSupplier isCancelled) {
    this.client = client;
    this.url = url;
    this.limits = limits;
    this.isCancelled = isCancelled;
  }

  BucketUrl url() {
    return url;
  }

  BucketLimits limits() {
    return limits;
  }

  InputStream watch(InputStream body) {
    return client.watch(body);
  }

  /** Starts a request about the named object, or about the prefix if the name is empty. */
  <T> BucketRequest<T> start(BucketAction action, String name, BucketRequest.Call<T> call) {
    String subject = name.isEmpty() ? url.toString() : locate(name);
    return new BucketRequest<>(client, action, subject, limits.patience(), isCancelled, call);
  }

  <T> T send(BucketAction action, String name, BucketRequest.Call<T> call) throws BucketException {
    return start(action, name, call).await();
  }

  /** Sends a request for which the server may have to copy this many bytes into the object. */
  <T> T sendCopy(String name, long bytes, BucketRequest.Call<T> call) throws BucketException {
    Duration patience = limits.patience().plusMillis(bytes / COPY_BYTES_PER_MILLI);
    return new BucketRequest<>(client, PUT, locate(name), patience, isCancelled, call).await();
  }

  @Override
  public String locate(String name) {
    return url + "/" + name;
  }

  @Override
  public boolean isOnDataDisk() {
    return false;
  }

  // ---- Reading

  @Override
  public List<String> list() throws BucketException {
    return objects().stream().map(Listed::name).toList();
  }

  private List<Listed> objects() throws BucketException {
    List<Listed> found = new ArrayList<>();
    String token = null;
    do {
      ListObjectsV2Response page = page(token);
      for (S3Object object : page.contents()) {
        found.add(listed(page, object.key(), object.lastModified(), ""));
      }
      token = page.isTruncated() ? page.nextContinuationToken() : null;
    } while (token != null);
    found.removeIf(object -> object.name().isEmpty()); // Consoles create this object for a folder.
    return found;
  }

  /** Lists one page. The SDK's paginator would take an incomplete page for the last page. */
  private ListObjectsV2Response page(String token) throws BucketException {
    return send(
        LIST,
        "",
        s3 -> {
          ListObjectsV2Response page =
              s3.listObjectsV2(
                  list ->
                      list.bucket(url.bucket())
                          .prefix(url.keyOf(""))
                          .delimiter("/")
                          .continuationToken(token));
          if (required("IsTruncated", page.isTruncated())
              && required("NextContinuationToken", page.nextContinuationToken()).equals(token)) {
            throw BucketException.incomplete("repeats the previous page");
          }
          return page;
        });
  }

  private List<Listed> uploads() throws BucketException {
    return send(
        LIST_UPLOADS,
        "",
        s3 -> {
          List<Listed> found = new ArrayList<>();
          for (ListMultipartUploadsResponse page :
              s3.listMultipartUploadsPaginator(
                  list -> list.bucket(url.bucket()).prefix(url.keyOf("")))) {
            for (MultipartUpload upload : page.uploads()) {
              found.add(listed(page, upload.key(), upload.initiated(), upload.uploadId()));
            }
          }
          return found;
        });
  }

  private Listed listed(S3Response page, String key, Instant written, String uploadId) {
    Duration age =
        page.sdkHttpResponse()
            .firstMatchingHeader("Date")
            .filter(date -> written != null)
            .map(
                date ->
                    Duration.between(
                        written, DateTimeFormatter.RFC_1123_DATE_TIME.parse(date, Instant::from)))
            .orElse(Duration.ZERO);
    return new Listed(key.substring(url.keyOf("").length()), age, uploadId);
  }

  @Override
  public Attributes attributes(String name) throws IOException {
    HeadObjectResponse head = head(name);
    return new Attributes(head.contentLength(), head.lastModified());
  }

  HeadObjectResponse head(String name) throws IOException {
    try {
      return send(GET, name, s3 -> head(s3, name));
    } catch (BucketException e) {
      throw e.status() == 404 ? new NoSuchFileException(locate(name)) : e;
    }
  }

  private HeadObjectResponse head(S3Client s3, String name) throws BucketException {
    HeadObjectResponse head = s3.headObject(get -> get.bucket(url.bucket()).key(url.keyOf(name)));
    required("Content-Length", head.contentLength());
    required("Last-Modified", head.lastModified());
    return head;
  }

  /** Checks, as part of a request, that an object that was just written has this size. */
  HeadObjectResponse requireSize(S3Client s3, String name, long bytes) throws BucketException {
    HeadObjectResponse head;
    try {
      head = head(s3, name);
    } catch (S3Exception e) {
      if (e.statusCode() != 404) {
        throw e;
      }
      throw BucketException.incomplete("is wrong: the object does not exist");
    }
    if (head.contentLength() != bytes) {
      throw BucketException.incomplete(
          Text.format("is wrong: the object has %d bytes, not %d", head.contentLength(), bytes));
    }
    return head;
  }

  @Override
  public StoreFile open(String name) throws IOException {
    return new RangeReader(this, name);
  }

  static String range(long from, long length) {
    return "bytes=" + from + "-" + (from + length - 1);
  }

  // ---- Writing

  @Override
  public boolean createEmpty(String name) throws IOException {
    try {
      put(name, RequestBody.empty(), /* ifNoneMatch= */ "*");
      return true;
    } catch (BucketException e) {
      return switch (e.status()) {
        case 409, 412 -> false;
        case 501 -> createUnconditionally(name);
        default -> throw e;
      };
    }
  }

  /**
   * Creates an empty object on a server that lacks conditional writes. Two members may then take
   * the same name, but only for backups of the same revision.
   */
  private boolean createUnconditionally(String name) throws BucketException {
    if (list().contains(name)) {
      return false;
    }
    put(name, RequestBody.empty());
    return true;
  }

  void put(String name, RequestBody body) throws BucketException {
    put(name, body, /* ifNoneMatch= */ null);
  }

  private void put(String name, RequestBody body, String ifNoneMatch) throws BucketException {
    send(
        PUT,
        name,
        s3 ->
            required(
                "ETag",
                s3.putObject(
                        put ->
                            put.bucket(url.bucket())
                                .key(url.keyOf(name))
                                .ifNoneMatch(ifNoneMatch)
                                .overrideConfiguration(BucketClient.UPLOAD),
                        body)
                    .eTag()));
  }

  @Override
  public Output create(String name, long reserveBytes) {
    return new BucketOutput(this, name);
  }

  @Override
  public void rename(String from, String to, Progress progress)
      throws IOException, StorageException {
    long bytes = attributes(from).bytes();
    progress.reached(bytes, bytes); // The caller's stall timeout grows with this size.
    try {
      if (bytes <= limits.copyBytes()) {
        copyWhole(from, to, bytes);
      } else {
        copyLarge(from, to, bytes, progress);
      }
      send(GET, to, s3 -> requireSize(s3, to, bytes));
    } catch (BucketException e) {
      deleteIfShorter(to, bytes);
      throw e;
    }
    delete(from);
  }

  /**
   * Deletes what a failed copy has left, because it would count as a backup. A whole copy stays,
   * because another member may already rely on it.
   */
  private void deleteIfShorter(String name, long bytes) {
    try {
      if (attributes(name).bytes() < bytes) {
        delete(name);
      }
    } catch (IOException e) {
      // Usually the object does not exist. The caller reports the failure of the copy.
    }
  }

  private void copyWhole(String from, String to, long bytes) throws BucketException {
    sendCopy(
        to,
        bytes,
        s3 -> {
          CopyObjectResult result =
              s3.copyObject(
                      copy ->
                          copy.sourceBucket(url.bucket())
                              .sourceKey(url.keyOf(from))
                              .destinationBucket(url.bucket())
                              .destinationKey(url.keyOf(to)))
                  .copyObjectResult();
          return required("ETag", required("CopyObjectResult", result).eTag());
        });
  }

  /** Copies an object in parts, or in one request if the server lacks {@code UploadPartCopy}. */
  private void copyLarge(String from, String to, long bytes, Progress progress)
      throws BucketException, StorageException {
    Multipart copy = new Multipart(this, to);
    try (copy) {
      long partBytes = Multipart.partBytes(bytes, limits.copyBytes());
      for (long done = 0; done < bytes; done += partBytes) {
        progress.reached(bytes, bytes);
        copy.copyPart(from, done, Math.min(partBytes, bytes - done));
      }
      copy.complete();
    } catch (BucketException inParts) {
      // Servers refuse an unknown call with various statuses, so any response to the first part
      // counts.
      if (!copy.isEmpty() || inParts.status() == 0) {
        throw inParts;
      }
      progress.reached(bytes, bytes);
      try {
        copyWhole(from, to, bytes);
      } catch (BucketException whole) {
        throw new BucketException(
                Text.format(
                    "%s; its %d MiB had to be copied with one CopyObject, which servers may limit to 5 GB, because UploadPartCopy had failed: %s",
                    whole.reason(), bytes >> 20, inParts.reason()),
                whole.status())
            .about(locate(to), PUT);
      }
    }
  }

  // ---- Deleting

  @Override
  public void delete(String name) throws BucketException {
    remove(
        DELETE,
        name,
        s3 -> s3.deleteObject(delete -> delete.bucket(url.bucket()).key(url.keyOf(name))));
  }

  void abort(String name, String uploadId) throws BucketException {
    remove(
        ABORT,
        name,
        s3 ->
            s3.abortMultipartUpload(
                abort -> abort.bucket(url.bucket()).key(url.keyOf(name)).uploadId(uploadId)));
  }

  private void remove(BucketAction action, String name, BucketRequest.Call<?> request)
      throws BucketException {
    try {
      send(action, name, request);
    } catch (BucketException e) {
      if (e.status() != 404) {
        throw e;
      }
    }
  }

  @Override
  public void discard(Predicate<String> names) throws BucketException {
    for (String name : list().stream().filter(names).toList()) {
      delete(name);
    }
    cleanUp(List.of(), upload -> names.test(upload.name()));
  }

  void discardOlder(Predicate<String> names, Duration age) throws BucketException {
    Predicate<Listed> isOld = listed -> listed.age().compareTo(age) > 0;
    // A rename that was killed leaves an upload under the backup's final name.
    cleanUp(
        objects().stream().filter(isOld.and(object -> names.test(object.name()))).toList(),
        isOld.and(
            upload -> names.test(upload.name()) || upload.name().matches("balsa-[^/]*\\.db")));
  }

  /** Deletes leftovers. They only waste storage, so a failure here must not fail the backup. */
  private void cleanUp(List<Listed> objects, Predicate<Listed> uploads) {
    try {
      for (Listed object : objects) {
        delete(object.name());
      }
      for (Listed upload : uploads().stream().filter(uploads).toList()) {
        abort(upload.name(), upload.uploadId());
      }
    } catch (BucketException e) {
      if (client.isFirstFailedCleanUp()) {
        LOG.warn(
            "cannot remove unfinished uploads, which keep using storage bucket={} reason=\"{}\"",
            url,
            e.getMessage());
      }
    }
  }
}

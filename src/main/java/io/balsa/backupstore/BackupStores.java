package io.balsa.backupstore;

import io.balsa.data.BucketUrl;
import io.balsa.storage.file.LocalFileSystem;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Opens the directories and S3 buckets that a member uses for its backups. The AWS SDK is optional,
 * so none of its classes is loaded until a bucket is opened. This class is thread-safe.
 */
public final class BackupStores {
  // Shared by all readers, because each instance reserves direct memory.
  static final LocalFileSystem READ_FILES = new LocalFileSystem();

  private final Optional<AutoCloseable> s3Client;
  private final BucketLimits limits;
  private volatile BucketClient client; // Null until a bucket is opened.
  private volatile boolean isClosed;

  /** Takes the application's {@code S3Client}, if it has supplied one. */
  public BackupStores(Optional<AutoCloseable> s3Client) {
    this(s3Client, BucketLimits.DEFAULT);
  }

  /** Uses other limits than a member does, so that a test gets many requests from little data. */
  public BackupStores(Optional<AutoCloseable> s3Client, BucketLimits limits) {
    this.s3Client = s3Client;
    this.limits = limits;
  }

  /**
   * Opens a bucket prefix, or a directory for reading. It sends no request, but may load many
   * classes.
   *
   * @param isCancelled aborts any wait for an S3 response once it returns true
   */
  public BackupStore open(String location, BooleanSupplier isCancelled) throws BucketException {
    Optional<BucketUrl> url = BucketUrl.parse(location);
    if (url.isEmpty()) {
      return new DirectoryStore(READ_FILES, Path.of(location), Path.of(location));
    }
    try {
      return new BucketStore(
          client(), url.get(), limits, () -> isClosed || isCancelled.getAsBoolean());
    } catch (LinkageError e) {
      throw BucketException.missingSdk(e);
    }
  }

  /** Returns the file at a path or URL, as {@link #open} does for a directory. */
  public StoredFile file(String location, BooleanSupplier isCancelled) throws BucketException {
    Optional<BucketUrl> url = BucketUrl.parse(location);
    return url.isEmpty()
        ? StoredFile.of(Path.of(location))
        : new StoredFile(open(url.get().parent().toString(), isCancelled), url.get().name());
  }

  private synchronized BucketClient client() {
    if (client == null) {
      client = new BucketClient(s3Client);
      if (isClosed) {
        client.close();
      }
    }
    return client;
  }

  /** Ends all waits for buckets, and closes the member's own S3 client. It does not block. */
  public void close() {
    isClosed = true;
    if (client != null) {
      client.close();
    }
  }
}

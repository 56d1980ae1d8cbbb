package io.balsa.backupstore;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ServiceClientConfiguration;

/**
 * Holds the connection to S3 that a member's requests share. It uses the application's {@code
 * S3Client} if one was supplied, and otherwise creates a client at the first request. This class is
 * thread-safe.
 */
final class BucketClient {
  /**
   * Disables the SDK's newer upload checksums, even on a supplied client, because many servers do
   * not support them. A backup has its own checksum, and is verified after the upload.
   */
  static final Consumer<AwsRequestOverrideConfiguration.Builder> UPLOAD =
      request ->
          request.addPlugin(
              client ->
                  ((S3ServiceClientConfiguration.Builder) client)
                      .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED));

  private static final int ATTEMPTS_MAX = 5;

  private final Optional<AutoCloseable> supplied;
  private final AtomicBoolean hasWarnedOfCleanUp = new AtomicBoolean();
  private volatile long movedNanos = System.nanoTime(); // When a body was last sent or received.
  private DefaultCredentialsProvider credentials; // These three fields are guarded by this.
  private S3Client own;
  private boolean isClosed;

  BucketClient(Optional<AutoCloseable> supplied) {
    this.supplied = supplied;
  }

  /** Wraps the body of a request or response, so that a slow transfer does not count as silence. */
  InputStream watch(InputStream body) {
    return new FilterInputStream(body) {
      @Override
      public int read(byte[] target, int offset, int length) throws IOException {
        int count = super.read(target, offset, length);
        movedNanos = System.nanoTime();
        return count;
      }
    };
  }

  /** Returns for how long no body has moved, counting from {@code startNanos} at the earliest. */
  long silentNanosSince(long startNanos) {
    long now = System.nanoTime();
    return Math.min(now - startNanos, now - movedNanos);
  }

  /** Returns true only the first time, so that a missing permission is logged once. */
  boolean isFirstFailedCleanUp() {
    return !hasWarnedOfCleanUp.getAndSet(true);
  }

  synchronized S3Client s3() throws BucketException {
    if (isClosed) {
      throw BucketException.stopping();
    }
    if (supplied.isPresent()) {
      if (supplied.get() instanceof S3Client client) {
        return client;
      }
      throw new BucketException(
          "supplyS3Client: found "
              + supplied.get().getClass().getName()
              + ", expected an S3Client");
    }
    if (own == null) {
      Region region = region();
      // Read the profile files for each request. By default, SDKs before 2.41.5 read them only
      // once, and so miss rotated credentials.
      credentials =
          DefaultCredentialsProvider.builder().profileFile(ProfileFile::defaultProfileFile).build();
      own = create(region, /* usesPaths= */ false);
      // Use path-style URLs with a custom endpoint. Few servers outside AWS have a host name for
      // each bucket, and the SDK has no external setting for path style.
      if (own.serviceClientConfiguration().endpointOverride().isPresent()) {
        own.close();
        own = create(region, /* usesPaths= */ true);
      }
    }
    return own;
  }

  private static Region region() throws BucketException {
    try {
      return DefaultAwsRegionProviderChain.builder().build().getRegion();
    } catch (SdkException e) {
      throw new BucketException(
          "the AWS SDK finds no region; set AWS_REGION, which is usually us-east-1 for a server outside of AWS");
    }
  }

  private S3Client create(Region region, boolean usesPaths) {
    DefaultCredentialsProvider provider = credentials;
    return S3Client.builder()
        .region(region)
        .credentialsProvider(() -> resolve(provider))
        .forcePathStyle(usesPaths)
        .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
        .overrideConfiguration(
            sdk -> sdk.retryStrategy(retries -> retries.maxAttempts(ATTEMPTS_MAX)))
        .build();
  }

  private static AwsCredentials resolve(DefaultCredentialsProvider provider) {
    try {
      return provider.resolveCredentials();
    } catch (SdkException e) {
      throw new IllegalStateException(CredentialErrors.explain(e));
    }
  }

  /** Closes the member's own S3 client in the background. A supplied client stays open. */
  void close() {
    inBackground(this::closeOwn);
  }

  private synchronized void closeOwn() {
    isClosed = true;
    if (own != null) {
      own.close();
      credentials.close();
    }
  }

  static void inBackground(Runnable task) {
    BackupThreads.start("balsa-s3", task);
  }
}

package io.balsa.backupstore;

import io.balsa.data.Causes;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/**
 * Translates failed S3 requests into messages that tell the operator what to check. It never quotes
 * the server's error text, which may contain the access key.
 */
final class BucketErrors {

  private BucketErrors() {}

  /** Translates a failure. {@code permission} is the IAM action that the failed request needs. */
  static BucketException explain(Throwable failure, String permission) {
    Throwable root = Causes.root(failure);
    if (root instanceof BucketException explained) {
      return explained;
    }
    if (failure instanceof LinkageError error) {
      return BucketException.missingSdk(error);
    }
    if (failure instanceof AwsServiceException refusal) {
      return ofServer(refusal, permission);
    }
    if (root instanceof IOException) {
      return new BucketException(
          "the S3 server does not respond; check the network, the region and AWS_ENDPOINT_URL_S3 ("
              + root
              + ")");
    }
    // The details after a colon may quote a header or a credentials provider.
    return new BucketException(
        "the AWS SDK has failed: "
            + Objects.toString(failure.getMessage(), failure.toString())
                .replaceFirst("(?s)[:(].*", ""));
  }

  private static BucketException ofServer(AwsServiceException refusal, String permission) {
    String code =
        Optional.ofNullable(refusal.awsErrorDetails())
            .map(details -> details.errorCode())
            .filter(text -> text.matches("\\w{1,50}"))
            .orElse("");
    String advice =
        switch (code) {
          case "NoSuchBucket" -> "the bucket does not exist; create it, or correct its name";
          case "InvalidAccessKeyId", "SignatureDoesNotMatch", "InvalidToken", "ExpiredToken" ->
              "the S3 server rejects the credentials; check the access key, the secret key and any session token";
          case "PermanentRedirect",
              "AuthorizationHeaderMalformed",
              "IllegalLocationConstraintException" ->
              wrongRegion(refusal);
          case "RequestTimeTooSkewed" ->
              "this machine's clock differs too much from the S3 server's";
          default ->
              switch (refusal.statusCode()) {
                case 301 -> wrongRegion(refusal);
                case 403 ->
                    "access is denied; check the credentials, and grant the permission "
                        + permission;
                case 429, 503 -> "the S3 server is throttling requests, or is unavailable";
                default -> "the S3 server has refused a request for " + permission;
              };
        };
    return new BucketException(
        advice + " (" + (refusal.statusCode() + " " + code).strip() + ")", refusal.statusCode());
  }

  private static String wrongRegion(AwsServiceException refusal) {
    return "the bucket is in another region; set AWS_REGION"
        + Optional.ofNullable(refusal.awsErrorDetails())
            .map(details -> details.sdkHttpResponse())
            .flatMap(response -> response.firstMatchingHeader("x-amz-bucket-region"))
            .filter(region -> region.matches("[\\w-]{1,50}"))
            .map(region -> "=" + region)
            .orElse("");
  }
}

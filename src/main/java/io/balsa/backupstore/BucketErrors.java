package io.balsa.backupstore;

import io.balsa.data.Causes;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import javax.xml.stream.XMLStreamException;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/**
 * Translates failed S3 requests into messages that tell the operator what to check. It never quotes
 * the server's error text, which may contain the access key.
 */
final class BucketErrors {
  private static final Pattern KMS_PERMISSION = Pattern.compile("kms:[A-Z][A-Za-z]{1,40}");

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
    if (CredentialErrors.isCauseOf(failure)) {
      return CredentialErrors.explain(failure);
    }
    if (failure instanceof AwsServiceException refusal) {
      return ofServer(refusal, permission);
    }
    if (root instanceof GeneralSecurityException || root instanceof SSLException) {
      return ofTls(root);
    }
    if (root instanceof XMLStreamException) {
      return BucketException.incomplete("is not well-formed XML");
    }
    if (root instanceof IOException) {
      return new BucketException(
          "the S3 server does not respond; check the network, the region and AWS_ENDPOINT_URL_S3 ("
              + nameAndMessage(root)
              + ")");
    }
    // The details after a colon may quote a header or a credentials provider.
    return new BucketException(
        "the AWS SDK has failed: "
            + Objects.toString(failure.getMessage(), failure.toString())
                .replaceFirst("(?s)[:(].*", "")
                .strip()
            + " ("
            + root.getClass().getName()
            + ")");
  }

  /** Omits the package, because the Actuator endpoint hides what follows a qualified class name. */
  private static String nameAndMessage(Throwable root) {
    return root.getClass().getSimpleName()
        + (root.getMessage() == null ? "" : ": " + root.getMessage());
  }

  private static BucketException ofTls(Throwable root) {
    if (root instanceof CertificateExpiredException
        || root instanceof CertificateNotYetValidException) {
      return new BucketException(
          "the S3 server's certificate has expired or is not valid yet; renew it, or correct this machine's clock ("
              + root.getMessage()
              + ")");
    }
    if (root instanceof CertPathBuilderException || root instanceof CertPathValidatorException) {
      return new BucketException(
          "the S3 server's certificate is not trusted; add its CA to a trust store, and name that file in the system property javax.net.ssl.trustStore ("
              + root.getMessage()
              + ")");
    }
    return new BucketException(
        "TLS with the S3 server has failed; check the scheme and the host name in"
            + " AWS_ENDPOINT_URL_S3, and any javax.net.ssl.trustStore and"
            + " javax.net.ssl.trustStorePassword ("
            + nameAndMessage(root)
            + ")");
  }

  private static BucketException ofServer(AwsServiceException refusal, String permission) {
    String code =
        Optional.ofNullable(refusal.awsErrorDetails())
            .map(details -> details.errorCode())
            .filter(text -> text.matches("[\\w.:]{1,50}"))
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
          case "InvalidObjectState" ->
              "the object is archived, and must first be retrieved, for example with aws s3api restore-object";
          default ->
              code.regionMatches(/* ignoreCase= */ true, 0, "kms", 0, 3)
                  ? "the bucket's KMS key cannot be used; check that it exists and is enabled, and that kms:GenerateDataKey and kms:Decrypt are granted"
                  : switch (refusal.statusCode()) {
                    case 301 -> wrongRegion(refusal);
                    case 403 -> denied(refusal, permission);
                    case 429, 503 -> "the S3 server is throttling requests, or is unavailable";
                    default -> "the S3 server has refused a request for " + permission;
                  };
        };
    return new BucketException(
        advice + " (" + (refusal.statusCode() + " " + code).strip() + ")", refusal.statusCode());
  }

  private static String denied(AwsServiceException refusal, String permission) {
    String text = Objects.toString(refusal.getMessage(), "");
    Matcher kms = KMS_PERMISSION.matcher(text);
    if (kms.find()) {
      return "access to the bucket's KMS key is denied; grant the permission " + kms.group();
    }
    if (text.contains("explicit deny")) {
      return "a policy explicitly denies "
          + permission
          + (permission.equals(BucketAction.PUT.permission)
              ? "; check its conditions, and note that Balsa sends no encryption header"
              : "");
    }
    return "access is denied; check the credentials, and grant the permission " + permission;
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

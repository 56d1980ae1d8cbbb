package io.balsa.data;

import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A location in an S3 bucket, written as {@code s3://bucket/key}.
 *
 * @param key an object or a prefix, without a slash at either end; empty for the whole bucket
 */
public record BucketUrl(String bucket, String key) {
  private static final Pattern FORM =
      Pattern.compile("(?i)s3://([a-z0-9][a-z0-9._-]*)(/[^?\\p{Cntrl}]*)?");

  /**
   * Parses an S3 URL. Returns empty for any other text, including a URL with credentials, a port or
   * a query.
   */
  public static Optional<BucketUrl> parse(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    String key =
        Stream.of(Objects.toString(parts.group(2), "").split("/", -1))
            .filter(part -> !part.isEmpty())
            .collect(Collectors.joining("/"));
    return Optional.of(new BucketUrl(parts.group(1), key));
  }

  /** Returns the key of an object below this prefix. */
  public String keyOf(String name) {
    return key.isEmpty() ? name : key + "/" + name;
  }

  public BucketUrl parent() {
    return new BucketUrl(bucket, key.substring(0, Math.max(0, key.lastIndexOf('/'))));
  }

  /** Returns the last part of the key. */
  public String name() {
    return key.substring(key.lastIndexOf('/') + 1);
  }

  @Override
  public String toString() {
    return "s3://" + bucket + (key.isEmpty() ? "" : "/" + key);
  }
}

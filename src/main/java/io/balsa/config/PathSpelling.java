package io.balsa.config;

import io.balsa.data.BucketUrl;
import java.io.File;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks path settings for values that were probably not meant as local paths, such as remote URLs
 * or unexpanded placeholders. It also converts {@code file:} URLs to paths.
 */
final class PathSpelling {
  private static final boolean IS_WINDOWS = File.separatorChar == '\\';
  // Does not match a URL with a remote host, such as file://nas/backups.
  private static final Pattern FILE_URL =
      Pattern.compile("(?is)file:(?://(?:localhost)?(?=/)|(?!//))(.+)");
  private static final Pattern REMOTE = Pattern.compile("(?is)([^/\\\\]{2,}:/|classpath:).*");
  private static final Pattern BUCKET_ARN = Pattern.compile("(?is)arn:[\\w-]+:s3[\\w-]*:.*");
  private static final Pattern OF_WINDOWS = Pattern.compile("(?s)([A-Za-z]:[/\\\\]|\\\\\\\\).*");
  private static final Pattern COMMENTED = Pattern.compile("\\s#(\\s|$)");
  private static final Pattern SWITCH = Pattern.compile("(?i)none|null|false|true|off|no|disabled");
  private static final Pattern SUSPECT = Pattern.compile("\\s#|/\\$[A-Za-z]");

  private PathSpelling() {}

  /** Returns the path of a {@code file:} URL, and any other text unchanged. */
  static String local(String text) {
    Matcher url = FILE_URL.matcher(text);
    if (!url.matches()) {
      return text;
    }
    String path = decoded(url.group(1));
    return IS_WINDOWS ? path.replaceFirst("^/(?=[A-Za-z]:)", "") : path;
  }

  private static String decoded(String path) {
    try {
      URI uri = new URI(path);
      return path.equals(uri.getRawPath()) ? uri.getPath() : path;
    } catch (URISyntaxException notEncoded) {
      return path;
    }
  }

  /** Returns the problem and its remedy if the text is clearly not meant as a local path. */
  static Optional<String> mistake(String text) {
    String path = local(text);
    if (REMOTE.matcher(path).matches()) {
      return Optional.of(
          "must be a local path, not a URL or a remote path; mount the storage, and give"
              + " its mount point");
    }
    return localMistake(path);
  }

  /** Works like {@link #mistake}, but also accepts the URL of a bucket. */
  static Optional<String> backupMistake(String text) {
    if (BucketUrl.parse(text).isPresent()) {
      return localMistake(text);
    }
    if (BUCKET_ARN.matcher(text).matches()) {
      return Optional.of(
          "must be a path or a URL, not an ARN; name a bucket as s3://bucket/prefix");
    }
    return mistake(text)
        .map(
            rule ->
                REMOTE.matcher(local(text)).matches()
                    ? rule
                        + "; or name a bucket as s3://bucket/prefix, with its endpoint and credentials in the AWS SDK's settings"
                    : rule);
  }

  private static Optional<String> localMistake(String path) {
    if (!IS_WINDOWS && OF_WINDOWS.matcher(path).matches()) {
      return Optional.of("must be a path of this system, not of Windows");
    }
    if (Spelling.hasPlaceholder(path) || Spelling.isPlaceholder(path.split("[/\\\\]", 2)[0])) {
      return Optional.of("has a placeholder that was not replaced; write the path out");
    }
    if (COMMENTED.matcher(path).find()) {
      return Optional.of("has a comment in its value; move that to a line of its own");
    }
    return path.startsWith("\"") || path.startsWith("'")
        ? Optional.of("must be a path, with or without a pair of quotes around it")
        : Optional.empty();
  }

  /**
   * Returns the problem if the text is a word that switches a feature off, such as {@code none}.
   */
  static Optional<String> switchWord(String text) {
    return SWITCH.matcher(text).matches()
        ? Optional.of(
            "is taken for the name of a directory; if that is meant, write ./"
                + text
                + ", or else leave the setting out")
        : Optional.empty();
  }

  /**
   * Returns a warning if the text is a valid path but may be unintended, such as {@code /srv/$A}.
   */
  static Optional<String> doubt(String text) {
    return SUSPECT.matcher(text).find()
        ? Optional.of(
            "is taken literally: # does not begin a comment, and $ does not begin a variable")
        : Optional.empty();
  }
}

package io.balsa.cli;

import io.balsa.config.BadSettingException;
import io.balsa.config.Setting;
import io.balsa.data.PathText;
import java.io.File;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.TypeConversionException;

/** Reads an argument that names a local file or directory, and explains why a URL will not do. */
final class PathArgument {
  private static final String DIRECTORY_RULE =
      "must be a local directory, not a URL: give the path of a directory on this machine";

  private static final Pattern URL = Pattern.compile("(?s)[A-Za-z][A-Za-z0-9+.-]+://.*");

  /** The argument is a URL. The advice depends on the command, which a converter does not know. */
  static final class UrlException extends TypeConversionException {
    private static final long serialVersionUID = 1L;

    private UrlException() {
      super("must be a local file, not a URL");
    }

    /** Returns the rule, and what to do instead. */
    String rule(CommandSpec command, ArgSpec argument) {
      if (argument.paramLabel().endsWith("DIR")) {
        return DIRECTORY_RULE;
      }
      return getMessage()
          + switch (argument.isPositional() ? command.name() : "") {
            case "save" -> ": save to a file, and then upload it, for example with aws s3 cp";
            case "restore" ->
                ": download the file first, for example with aws s3 cp, or start managed members with restore-from=s3://BUCKET/PREFIX@DATE";
            default -> ": download the file first, for example with aws s3 cp or curl";
          };
    }
  }

  private PathArgument() {}

  /** Returns the path that the text names. As in settings, a {@code file:} URL names a path. */
  static Path parse(String text) {
    try {
      if (!isUrl(text)) {
        return PathText.parse(text);
      }
      Setting url = new Setting("", text, true);
      if (url.isLocalUrl()) {
        return url.path();
      }
      throw new UrlException();
    } catch (InvalidPathException e) {
      throw new TypeConversionException(e.getReason());
    } catch (BadSettingException e) {
      throw new TypeConversionException("must be a path");
    }
  }

  /** Refuses a setting for a data directory if it is a URL that names no local path. */
  static void checkDirectory(Setting setting) throws BadSettingException {
    if (isUrl(setting.value()) && !setting.isLocalUrl()) {
      throw BadSettingException.of(setting.origin(), setting.value(), DIRECTORY_RULE);
    }
  }

  /**
   * Returns false if the text also works as a relative path, such as {@code s3:/backups/a.db}. A
   * member that took a URL for a path has created such directories, and they must stay reachable.
   */
  private static boolean isUrl(String text) {
    if (!URL.matcher(text).matches()) {
      return false;
    }
    File parent = new File(text).getParentFile();
    return parent == null || !parent.isDirectory();
  }
}

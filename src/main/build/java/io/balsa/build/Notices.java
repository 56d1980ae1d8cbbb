package io.balsa.build;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Copies the licence and notice files of the bundled libraries into the shaded jar. */
final class Notices {
  private static final String LICENSE = "META-INF/LICENSE";
  private static final String NOTICE = "META-INF/NOTICE";
  private static final Pattern LICENCE_FILE = Pattern.compile("META-INF/(.*/)?(.*LICENSE[^/]*)");

  private Notices() {}

  /** Returns the files by path. */
  static Map<String, byte[]> of(Library balsa, List<Library> bundled) {
    Map<String, byte[]> files = new TreeMap<>();
    Set<String> notices =
        new LinkedHashSet<>(List.of(new String(balsa.files().get(NOTICE), UTF_8)));
    for (Library library : bundled) {
      library
          .files()
          .forEach(
              (path, content) -> {
                Matcher licence = LICENCE_FILE.matcher(path);
                if (licence.matches()) {
                  files.put(
                      "META-INF/licenses/" + library.name() + "/" + licence.group(2), content);
                } else if (path.startsWith(NOTICE)) {
                  notices.add(new String(content, UTF_8));
                }
              });
    }
    files.put(LICENSE, balsa.files().get(LICENSE));
    files.put(NOTICE, String.join("\n", notices).getBytes(UTF_8));
    return files;
  }
}

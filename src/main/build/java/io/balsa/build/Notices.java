package io.balsa.build;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The licences and notices of what the shaded jar bundles. */
final class Notices {
  static final String THIRD_PARTY = "META-INF/THIRD-PARTY.txt";
  private static final String LICENSE = "META-INF/LICENSE";
  private static final String NOTICE = "META-INF/NOTICE";
  private static final Pattern LICENCE_FILE = Pattern.compile("META-INF/(.*/)?(.*LICENSE[^/]*)");
  // The two forms of src/main/licenses/third-party.ftl.
  static final Pattern LISTED = Pattern.compile("([^ :]+):([^ :]+):([^ :]+) \\(.+\\)");
  private static final String BEFORE_SECTION = "(?m)(?=^=+\n.+\n=+$)";

  private Notices() {}

  /**
   * The files by path.
   *
   * @param thirdParty the {@code THIRD-PARTY.txt} of {@code balsa.jar}, which has more libraries
   */
  static Map<String, byte[]> of(Library balsa, List<Library> bundled, String thirdParty) {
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
    files.put(THIRD_PARTY, restrict(thirdParty, bundled).getBytes(UTF_8));
    return files;
  }

  private static String restrict(String thirdParty, List<Library> bundled) {
    Set<String> names = bundled.stream().map(Library::name).collect(Collectors.toSet());
    List<String> sections = new ArrayList<>(List.of(thirdParty.split(BEFORE_SECTION)));
    Set<String> groups = new HashSet<>();
    StringBuilder kept = new StringBuilder();
    for (String line : sections.remove(0).lines().toList()) {
      Matcher library = LISTED.matcher(line);
      if (library.matches()) {
        if (!names.contains(library.group(2) + "-" + library.group(3))) {
          continue;
        }
        groups.add(library.group(1));
      }
      kept.append(line).append('\n');
    }
    sections.stream()
        .filter(section -> groups.contains(section.split("[\n: ]", 3)[1]))
        .forEach(kept::append);
    return kept.toString();
  }
}

package io.balsa.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.EtcdSettings;
import io.balsa.config.Flag;
import io.balsa.kit.Output;
import io.balsa.kit.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ManualTest {
  private static final Set<String> LANGUAGES =
      Set.of(
          "sh",
          "console",
          "dockerfile",
          "java",
          "kotlin",
          "xml",
          "json",
          "yaml",
          "properties",
          "text",
          "mermaid");
  private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]+)\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
  private static final Pattern FLAG = Pattern.compile("(?<![\\w-])--(?:from-|to-)?([a-z][a-z-]+)");
  private static final Pattern RELEASE = Pattern.compile("(?m)^## (\\d+\\.\\d+\\.\\d+)");
  private static final Pattern CLUSTER_VERSION =
      Pattern.compile("(?i)(cluster\\s+version\\s+\\d+)");

  /** Options of other programs and of scripts. */
  private static final Pattern OTHER_COMMAND =
      Pattern.compile(
          "(?m)\\b(kubectl|docker|etcdctl|sudo|systemctl|python3|apt|micromamba|mv|app\\.jar) .*$");

  private final List<Page> pages = Page.all();

  @Test
  void linksLeadToFilesAndHeadings() {
    List<String> broken = new ArrayList<>();
    for (Page page : pages) {
      for (String target : find(LINK, page.prose())) {
        if (target.matches("https?://.*")) {
          continue;
        }
        String file = target.replaceFirst("#.*", "");
        Path path = file.isEmpty() ? page.file() : resolve(page, file);
        if (!Files.exists(path)
            || target.contains("#")
                && !anchors(Page.of(path.toString())).contains(target.replaceFirst(".*#", ""))) {
          broken.add(page + ": " + target);
        }
      }
    }
    assertThat(broken).isEmpty();
  }

  @Test
  void readmeListsEveryPage() throws IOException {
    try (Stream<Path> files = Files.list(Path.of("docs"))) {
      assertThat(find(LINK, Page.of("README.md").text()))
          .containsAll(files.map(Path::toString).toList());
    }
  }

  @Test
  void indexListsEveryPage() {
    assertThat(find(LINK, Page.of("docs/README.md").text()))
        .containsAll(
            pages.stream()
                .map(Page::toString)
                .filter(page -> page.startsWith("docs/") && !page.equals("docs/README.md"))
                .map(page -> page.substring("docs/".length()))
                .toList());
  }

  /** Code may have the current release, as the version of a dependency, an image or an archive. */
  @Test
  void onlyTheUpgradePageAndTheChangelogTellOfReleases() {
    List<String> releases = find(RELEASE, Page.of("CHANGELOG.md").text());
    Pattern any = oneOf(releases);
    Pattern old = oneOf(releases.subList(1, releases.size()));
    assertThat(find(old, Page.of("docs/upgrade.md").text())).isNotEmpty();

    List<String> named = new ArrayList<>();
    for (Page page : pages) {
      if (!Set.of("CHANGELOG.md", "docs/upgrade.md").contains(page.toString())) {
        Stream.of(
                find(any, page.prose()), find(old, page.text()), find(CLUSTER_VERSION, page.text()))
            .flatMap(List::stream)
            .forEach(release -> named.add(page + ": " + release));
      }
    }
    assertThat(named).isEmpty();
  }

  @Test
  void codeHasAKindAndANoteThatTestsUnderstand() {
    for (Page page : pages) {
      assertThat(page.text().lines().filter(line -> line.startsWith("```")).count())
          .as("%s: lines that begin or end a block", page)
          .isEqualTo(2L * page.blocks().size());
      for (Block block : page.blocks()) {
        assertThat(block.language()).as(block.place()).isIn(LANGUAGES);
        if (!block.note().isEmpty()) {
          assertThat(block.note()).as(block.place()).matches("(not run|needs): .+");
          assertThat(block.isShell()).as(block.place()).isTrue();
        }
      }
    }
  }

  @Test
  void javaXmlAndPropertiesAreCopiesOfSourcesThatTestsRun() throws IOException {
    List<String> sources = new ArrayList<>();
    for (String folder :
        List.of(
            "src/test/applications",
            "src/test/java/io/balsa/examples",
            "src/test/resources/io/balsa/examples")) {
      try (Stream<Path> files = Files.walk(Path.of(folder))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          sources.add(unindented(Files.readString(file)));
        }
      }
    }
    sources.add(unindented(Page.of("docs/tutorial.md").text())); // TutorialTest runs the page.
    for (Page page : pages) {
      for (Block block : page.blocks()) {
        if (Set.of("java", "kotlin", "xml", "json", "properties").contains(block.language())) {
          String code = unindented(block.text());
          assertThat(sources)
              .as("sources with the code of " + block.place())
              .anyMatch(source -> source.contains(code));
        }
      }
    }
  }

  @Test
  void listOfFrameworksHasTheVersionsThatApplicationsTestRuns() throws IOException {
    String page = Page.of("docs/embed.md").prose();

    assertThat(page)
        .contains(
            "Spring Boot " + version("spring-boot-3", "spring-boot-starter-parent"),
            "Spring Boot " + version("spring-boot-4", "spring-boot-starter-parent"),
            "Quarkus " + version("quarkus", "quarkus-bom"),
            "Tomcat " + version("tomcat", "tomcat-embed-core"),
            "Vert.x " + version("vertx-4", "vertx-stack-depchain"),
            "grpc-java " + version("grpc-java", "grpc-bom"),
            "Hazelcast " + version("hazelcast", "hazelcast"));
  }

  @Test
  void shellUnderstandsCommandsThatAreNotRun() {
    for (Page page : pages) {
      for (Block block : page.blocks()) {
        if (block.isShell() && !block.isRun()) {
          Output check = Subprocess.run("bash", "-n", "-c", block.text());
          assertThat(check.exitCode()).as(block.place() + check.out()).isZero();
        }
      }
    }
  }

  /**
   * The tests that run pages, by name: ManualCommandsTest, EmbeddedApplicationTest and
   * ApplicationsTest.
   */
  @Test
  void pagesWithCommandsAreRun() {
    assertThat(pages)
        .filteredOn(page -> page.blocks().stream().anyMatch(Block::isRun))
        .extracting(Page::toString)
        .containsExactlyInAnyOrder(
            "README.md",
            "docs/commands.md",
            "docs/develop.md",
            "docs/embed.md",
            "docs/etcd.md",
            "docs/http.md",
            "docs/membership.md",
            "docs/operate.md",
            "docs/performance.md",
            "docs/production.md",
            "docs/secure.md",
            "docs/vertx.md");
  }

  @Test
  void flagsExist() throws IOException {
    Set<String> known = new TreeSet<>(EtcdSettings.keys());
    Stream.of(Flag.values()).forEach(flag -> known.add(flag.key()));
    known.addAll(List.of("help", "cert", "key")); // The last two with a prefix in the code.
    known.add("fail-with-body"); // An option of curl.
    known.add("deployment-timeout-seconds"); // An option of Vert.x's launcher.
    known.add("startup-timeout-seconds"); // Another one.
    known.add("foreground"); // An option of timeout.
    for (String source :
        List.of("src/main/java/io/balsa/cli", "deploy/local", "src/test/run", ".ci")) {
      try (Stream<Path> files = Files.walk(Path.of(source))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          known.addAll(find(FLAG, Files.readString(file)));
        }
      }
    }
    for (Page page : pages) {
      String ours = OTHER_COMMAND.matcher(page.text()).replaceAll("");
      assertThat(known).as("flags in " + page).containsAll(find(FLAG, ours));
    }
  }

  private static String version(String application, String artifact) throws IOException {
    String pom = Files.readString(Path.of("src/test/applications", application, "pom.xml"));
    return find(Pattern.compile(">" + artifact + "</artifactId>\\s*<version>(.*)<"), pom).get(0);
  }

  /** Not as a part of an IP address or of a longer version. */
  private static Pattern oneOf(List<String> releases) {
    return Pattern.compile(
        releases.stream()
            .map(Pattern::quote)
            .collect(Collectors.joining("|", "(?<![\\d.])(", ")(?!\\.?\\d)")));
  }

  private static Path resolve(Page page, String file) {
    Path folder = page.file().getParent();
    return folder == null ? Path.of(file) : folder.resolve(file).normalize();
  }

  /** As GitHub names them. */
  private static Set<String> anchors(Page page) {
    return find(HEADING, page.prose()).stream()
        .map(heading -> heading.toLowerCase().replaceAll("[^\\w -]", "").replace(' ', '-'))
        .collect(Collectors.toSet());
  }

  private static String unindented(String code) {
    return code.lines().map(String::strip).collect(Collectors.joining("\n"));
  }

  private static List<String> find(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(result -> result.group(1)).toList();
  }
}

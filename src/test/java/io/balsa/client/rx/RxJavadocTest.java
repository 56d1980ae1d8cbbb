package io.balsa.client.rx;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the generated RxJava API has the same descriptions as the interfaces that it wraps.
 *
 * <p>Vert.x's code generator silently drops a {@code linkplain}, a link to a record, and a link to
 * a type that it cannot resolve. It cuts the method off a link to an options class, and garbles a
 * link whose parameters span two lines. In such places, write the name as code, or reword the
 * sentence.
 */
class RxJavadocTest {
  private static final Path SOURCES = Path.of("src/main/java/io/balsa");
  private static final Path GENERATED =
      Path.of("target/generated-sources/codegen/io/balsa/rxjava3");
  private static final Pattern COMMENT = Pattern.compile("/\\*\\*(.*?)\\*/", Pattern.DOTALL);

  static List<Path> generatedFiles() throws IOException {
    try (Stream<Path> files = Files.walk(GENERATED)) {
      return files.filter(Files::isRegularFile).map(GENERATED::relativize).sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("generatedFiles")
  void noDescriptionHasLostALink(Path file) throws IOException {
    Path source = SOURCES.resolve(file);
    Path generated = GENERATED.resolve(file);
    assumeTrue(
        Files.getLastModifiedTime(source).compareTo(Files.getLastModifiedTime(generated)) <= 0,
        "src/test/run generates nothing for a changed comment: run mvn compile first");

    assertThat(descriptions(generated)).isNotEmpty().isSubsetOf(descriptions(source));
  }

  /** Returns the text of each comment and of each of its tags, with links reduced to a name. */
  private static List<String> descriptions(Path file) throws IOException {
    return COMMENT
        .matcher(Files.readString(file))
        .results()
        .map(comment -> comment.group(1).replaceAll("(\\s*\\n\\s*\\*?)+\\s*", " "))
        .map(text -> text.replaceAll("<p> NOTE: .*", "")) // The generator appends this.
        .map(text -> text.replaceAll("\\{@code\\s+([^}]*)}", "<code>$1</code>"))
        .map(text -> text.replaceAll("\\{@link\\s+[\\w.]*?[.#]?(\\w+)(\\([^)]*\\))?}", "[$1]"))
        .flatMap(text -> Stream.of(text.split("@(param \\S+|return|throws|deprecated)")))
        .map(text -> text.replaceAll("\\s+", " ").strip())
        .filter(text -> !text.isEmpty())
        .distinct()
        .toList();
  }
}

package io.balsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.MemberSettings;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that no message that an application can receive mentions the {@code balsa} command or its
 * flags, because an application has neither. Write "diagnose the cluster" instead, and write a
 * setting as {@code name=value}.
 */
class AdviceTest {
  private static final Path CLASSES = Path.of("target/classes/io/balsa");

  private static final Pattern OF_COMMAND_LINE =
      Pattern.compile(
          "\\bbalsa (doctor|recover|status|snapshot|machine|wal|import|member \\w)"
              + "|(run|see) doctor|snapshot (restore|save|status)\\b|\\betcd[cu]tl\\b"
              + "|(?<![-\\w\"(\\[])--(?!add-(exports|modules))[a-z]|\\(--[a-z]");

  /** Matches the classes that only the command line runs or prints from. */
  private static final Pattern FOR_COMMAND_LINE =
      Pattern.compile(
          "(cli|migration|load)/.*|api/etcd/proto/.*|doctor/(Commands|DirectoryDoctor)\\b.*"
              + "|config/(Flag|EtcdSettings)\\.class");

  @Test
  @Tag("extended")
  void noTextOfAMemberOrClientNamesACommandOrFlag() throws IOException {
    List<String> texts = new ArrayList<>();
    for (Path file : files(".class")) {
      constants(file).forEach(text -> texts.add(file.getFileName() + ": " + text));
    }

    assertThat(texts).anyMatch(text -> text.endsWith("diagnose the cluster"));
    assertThat(texts.stream().filter(OF_COMMAND_LINE.asPredicate())).isEmpty();
  }

  @Test
  void neitherDoTheLivePageAndTheAlerts() throws IOException {
    List<String> lines =
        new ArrayList<>(Files.readAllLines(Path.of("deploy/prometheus/alerts.yml")));
    for (Path script : files(".js")) {
      lines.addAll(Files.readAllLines(script));
    }

    assertThat(lines.stream().filter(OF_COMMAND_LINE.asPredicate())).isEmpty();
  }

  @Test
  void aRuleOfASettingNamesOptionsAndLeavesTheValueAlone() {
    MemberSettings settings = new MemberSettings().set("zone", "a --seeds b");

    assertThatThrownBy(() -> BalsaMember.startTemporary(settings))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("zone \"a --seeds b\": needs membership managed");
  }

  private static List<Path> files(String suffix) throws IOException {
    try (Stream<Path> files = Files.walk(CLASSES)) {
      return files
          .filter(file -> file.toString().endsWith(suffix))
          .filter(
              file ->
                  !FOR_COMMAND_LINE
                      .matcher(CLASSES.relativize(file).toString().replace('\\', '/'))
                      .matches())
          .toList();
    }
  }

  /**
   * Returns the strings in a class file's constant pool (JVMS §4.4), where the parts of a
   * concatenation are already joined.
   */
  private static List<String> constants(Path file) throws IOException {
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(file)));
    in.skipNBytes(8);
    List<String> texts = new ArrayList<>();
    int count = in.readUnsignedShort();
    for (int index = 1; index < count; index++) {
      switch (in.readUnsignedByte()) {
        case 1 -> texts.add(in.readUTF());
        case 5, 6 -> { // A long or a double takes two slots.
          in.skipNBytes(8);
          index++;
        }
        case 7, 8, 16, 19, 20 -> in.skipNBytes(2);
        case 15 -> in.skipNBytes(3);
        default -> in.skipNBytes(4);
      }
    }
    return texts;
  }
}

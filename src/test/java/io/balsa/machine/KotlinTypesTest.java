package io.balsa.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KotlinTypesTest {
  // These classes imitate the output of Kotlin's compiler. On the class path, they would make
  // libraries look for Kotlin.
  private static final String CLASSES =
      """
      package kotlin;
      @java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy.RUNTIME)
      @interface Metadata {}
      @Metadata final class Unit { public static final Unit INSTANCE = new Unit(); }
      @Metadata final class Plain { String note; }
      @Metadata record Noted(String note) { Noted { java.util.Objects.requireNonNull(note); } }
      @Metadata record Counted(int id, int count) {
        Counted(int id, int count, int mask, kotlin.jvm.internal.DefaultConstructorMarker marker) {
          this(id, (mask & 2) == 0 ? count : 5);
        }
      }
      """;
  private static final String MARKER =
      "package kotlin.jvm.internal; public final class DefaultConstructorMarker {}";

  @TempDir private static Path directory;

  @BeforeAll
  static void compile() throws IOException {
    Path marker = Files.writeString(directory.resolve("DefaultConstructorMarker.java"), MARKER);
    Path source = Files.writeString(directory.resolve("Classes.java"), CLASSES);
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(
                    null,
                    null,
                    null,
                    "-proc:none",
                    "-cp",
                    directory.toString(),
                    "-d",
                    directory.toString(),
                    marker.toString(),
                    source.toString()))
        .isZero();
  }

  private static URLClassLoader loader() throws IOException {
    return new URLClassLoader(new URL[] {directory.toUri().toURL()}, null);
  }

  @Test
  void onlyAMissingComponentGetsItsDefaultValue() throws Exception {
    try (URLClassLoader loader = loader()) {
      Class<?> counted = loader.loadClass("kotlin.Counted");

      assertThat(Codec.json().decode("{}".getBytes(UTF_8), counted))
          .hasToString("Counted[id=0, count=5]");
      assertThat(Codec.json().decode("{\"count\":0}".getBytes(UTF_8), counted))
          .hasToString("Counted[id=0, count=0]");
    }
  }

  @Test
  void refusalsSayWhatKotlinNeeds() throws Exception {
    try (URLClassLoader loader = loader()) {
      Class<?> unit = loader.loadClass("kotlin.Unit");
      Class<?> plain = loader.loadClass("kotlin.Plain");
      Class<?> noted = loader.loadClass("kotlin.Noted");

      assertThatThrownBy(() -> Codec.json().check(MachineType.of("m", plain, Void.class)))
          .hasMessageContaining("use a data class with @JvmRecord");
      assertThatThrownBy(() -> Codec.json().check(MachineType.of("m", noted, unit)))
          .hasMessageContaining("declare the result as Void, and return null");
      assertThatThrownBy(() -> Codec.json().decode("{}".getBytes(UTF_8), noted))
          .hasMessageEndingWith(
              "a component that may be missing must be nullable or have a default value");
    }
  }
}

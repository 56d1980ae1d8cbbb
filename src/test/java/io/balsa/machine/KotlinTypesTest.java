package io.balsa.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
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
      """;

  @Test
  void refusalsSayWhatKotlinNeeds(@TempDir Path directory) throws Exception {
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
                    source.toString()))
        .isZero();

    try (URLClassLoader loader = new URLClassLoader(new URL[] {directory.toUri().toURL()}, null)) {
      Class<?> unit = loader.loadClass("kotlin.Unit");
      Class<?> plain = loader.loadClass("kotlin.Plain");
      Class<?> noted = loader.loadClass("kotlin.Noted");

      assertThatThrownBy(() -> Codec.json().check(MachineType.of("m", plain, Void.class)))
          .hasMessageContaining("use a data class with @JvmRecord");
      assertThatThrownBy(() -> Codec.json().check(MachineType.of("m", noted, unit)))
          .hasMessageContaining("declare the result as Void, and return null");
      assertThatThrownBy(() -> Codec.json().decode("{}".getBytes(UTF_8), noted))
          .hasMessageEndingWith("a component that may be missing must be nullable");
    }
  }
}

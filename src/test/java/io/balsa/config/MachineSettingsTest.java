package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.engine.machine.MachineCode;
import io.balsa.examples.Bank;
import io.balsa.examples.BankWithFees;
import io.balsa.examples.Tally;
import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Public, because a server creates only public machines. */
public class MachineSettingsTest {
  private static final String TALLY = Tally.class.getName();
  private static final String NESTED = MachineSettingsTest.class.getName() + ".";

  @TempDir private Path directory;

  public MachineSettingsTest() {}

  public static class ThrowsWhenCreated extends Tally {
    public ThrowsWhenCreated() {
      throw new IllegalStateException("no licence");
    }
  }

  public static class NeedsArgument extends Tally {
    public NeedsArgument(int unused) {}
  }

  public static class BadName extends Tally {
    static final MachineType<Long, Long> OWN = MachineType.of("a/b", Long.class, Long.class);
  }

  public static class NullType extends Tally {
    @Override
    public MachineType<Long, Long> type() {
      return null;
    }
  }

  public static class ThrowingType extends Tally {
    @Override
    public MachineType<Long, Long> type() {
      throw new IllegalStateException("too early");
    }
  }

  public static class VersionZero extends Tally {
    @Override
    public int version() {
      return 0;
    }
  }

  public static class Renamed extends Tally {}

  private static MachineCode read(Map<Flag, String> flags) throws BadSettingException {
    return MachineSettings.read(Settings.of(flags, Map.of()));
  }

  private static MachineCode added(Machine<?, ?>... machines) throws BadSettingException {
    return MachineSettings.read(Settings.embedded(Map.of()).withMachines(List.of(machines)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " "})
  void anEmptyValueIsNoMachine(String empty) throws BadSettingException {
    MachineCode code =
        read(
            Map.of(
                Flag.MACHINES, empty, Flag.MACHINE_CLASS_PATH, empty, Flag.SKIP_COMMANDS, empty));

    assertThat(code.isEmpty()).isTrue();
  }

  @Test
  void readsVariables() throws BadSettingException {
    Map<String, String> environment =
        Map.of(
            "BALSA_MACHINES",
            TALLY + ", " + BankWithFees.class.getName() + "," + Bank.class.getName(),
            "BALSA_SKIP_COMMANDS",
            "FFFFFFFFFFFFFFFE, 000000000000002a");

    MachineCode code = MachineSettings.read(Settings.of(Map.of(), environment));

    assertThat(code.names()).containsExactly("bank", "tally");
    assertThat(code.versions("bank")).containsExactly(1, 2);
    assertThat(List.of(-2L, 42L, 43L))
        .filteredOn(code.skipped()::contains)
        .containsExactly(-2L, 42L);
  }

  @Test
  void readsYamlListsWithIdsThatLookLikeNumbers() throws BadSettingException, IOException {
    Path file =
        Files.writeString(
            directory.resolve("balsa.yaml"),
            "machines:\n  - %s\nskip-commands: [0000000000000010, 00000000000001e0]\n"
                .formatted(TALLY));

    MachineCode code = read(Map.of(Flag.CONFIG_FILE, file.toString()));

    assertThat(code.names()).containsExactly("tally");
    assertThat(List.of(8L, 10L, 16L, 480L))
        .filteredOn(code.skipped()::contains)
        .containsExactly(16L, 480L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"MachineSettingsTest.Renamed", "MachineSettingsTest$Renamed"})
  void takesBothNamesOfANestedClass(String name) throws BadSettingException {
    assertThat(read(Map.of(Flag.MACHINES, "io.balsa.config." + name)).names()).contains("tally");
  }

  @Test
  void loadsClassesFromTheMachineClassPath() throws BadSettingException, IOException {
    Path jar = directory.resolve("tally.jar");
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar));
        InputStream in = Tally.class.getResourceAsStream("Tally.class")) {
      out.putNextEntry(new JarEntry("io/balsa/examples/Tally.class"));
      in.transferTo(out);
    }
    ClassLoader own = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(without(TALLY, own));
    try {
      assertThatThrownBy(() -> read(Map.of(Flag.MACHINES, TALLY)))
          .hasMessageEndingWith("Tally is not on the class path or the machine class path");
      for (String separator : List.of(",", File.pathSeparator)) {
        String paths = directory + separator + jar;
        MachineCode code = read(Map.of(Flag.MACHINES, TALLY, Flag.MACHINE_CLASS_PATH, paths));
        assertThat(code.names()).containsExactly("tally");
      }
    } finally {
      Thread.currentThread().setContextClassLoader(own);
    }
  }

  private static ClassLoader without(String hidden, ClassLoader parent) {
    return new ClassLoader(parent) {
      @Override
      protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (name.equals(hidden)) {
          throw new ClassNotFoundException(name);
        }
        return super.loadClass(name, resolve);
      }
    };
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Missing           | Missing is not on the class path
          ThrowsWhenCreated | has a constructor that throws java.lang.IllegalStateException: no licence
          NeedsArgument     | is not a public class with a public constructor without arguments
          BadName           | has a static initializer that throws java.lang.IllegalArgumentException: machine name
          NullType          | NullType returns null from type()
          ThrowingType      | type() or version() that throws java.lang.IllegalStateException: too early
          VersionZero       | machine tally: version must be 1 or more: 0
          Renamed           | machine tally: version 1 is installed twice
          """)
  void namesTheFlagAndWhatIsWrongWithAClass(String name, String rule) {
    assertThatThrownBy(() -> read(Map.of(Flag.MACHINES, TALLY + "," + NESTED + name)))
        .isInstanceOf(BadSettingException.class)
        .hasMessageStartingWith("--machines \"")
        .hasMessageContaining(rule);
  }

  @Test
  void checksTheMachinesOfAnEmbeddedMemberToo() {
    assertThatThrownBy(() -> added(new NullType()))
        .hasMessage(
            "machine io.balsa.config.MachineSettingsTest$NullType returns null from type()");
    assertThatThrownBy(() -> added(new Tally(), new Tally()))
        .isInstanceOf(BadSettingException.class)
        .hasMessage("machine tally: version 1 is installed twice");
  }
}

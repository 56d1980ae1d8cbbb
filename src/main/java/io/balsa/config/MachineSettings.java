package io.balsa.config;

import io.balsa.engine.machine.MachineCode;
import io.balsa.machine.Machine;
import java.lang.reflect.InvocationTargetException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Loads the application's machines that the settings name. */
public final class MachineSettings {
  private MachineSettings() {}

  /**
   * Creates each class of {@link Flag#MACHINES}, which runs the application's constructors.
   *
   * @throws BadSettingException if a class is no machine, or a version is installed twice
   */
  public static MachineCode read(Settings settings) throws BadSettingException {
    Setting classes = setting(settings, Flag.MACHINES);
    Set<Long> skipped = commandIds(setting(settings, Flag.SKIP_COMMANDS));
    ClassLoader loader = loader(setting(settings, Flag.MACHINE_CLASS_PATH));
    List<Machine<?, ?>> machines = new ArrayList<>(settings.machines());
    for (String name : items(classes)) {
      machines.add(create(name, loader, classes));
    }
    try {
      return new MachineCode(machines, skipped);
    } catch (IllegalArgumentException e) {
      throw new BadSettingException(e.getMessage());
    }
  }

  private static Setting setting(Settings settings, Flag flag) {
    return settings.given(flag).orElse(new Setting(flag.option(), "", false));
  }

  private static List<String> items(Setting setting) throws BadSettingException {
    return setting.value().isBlank() ? List.of() : setting.texts();
  }

  private static Set<Long> commandIds(Setting setting) throws BadSettingException {
    Set<Long> ids = new HashSet<>();
    for (String id : items(setting)) {
      if (!id.matches("\\p{XDigit}{16}")) {
        throw setting.refused(
            "must be ids of 16 hexadecimal digits, as the log and doctor print them");
      }
      ids.add(HexFormat.fromHexDigitsToLong(id));
    }
    return ids;
  }

  /** It stays open as long as the machines are used. */
  private static ClassLoader loader(Setting classPath) throws BadSettingException {
    ClassLoader parent =
        Objects.requireNonNullElse(
            Thread.currentThread().getContextClassLoader(), Machine.class.getClassLoader());
    List<URL> urls = new ArrayList<>();
    for (String item : items(classPath)) {
      Path path = new Setting(classPath.origin(), item, true).path();
      if (!Files.isReadable(path)) {
        throw classPath.refused("must name jars or directories, but " + path + " cannot be read");
      }
      try {
        urls.add(path.toUri().toURL());
      } catch (MalformedURLException e) {
        throw classPath.refused("must name local files");
      }
    }
    return urls.isEmpty() ? parent : new URLClassLoader(urls.toArray(URL[]::new), parent);
  }

  private static Machine<?, ?> create(String name, ClassLoader loader, Setting setting)
      throws BadSettingException {
    String rule;
    try {
      Class<?> type = Class.forName(name, false, loader);
      if (Machine.class.isAssignableFrom(type)) {
        return (Machine<?, ?>) type.getConstructor().newInstance();
      }
      rule = "does not implement " + Machine.class.getName();
    } catch (ClassNotFoundException e) {
      rule = "is not on the class path or the machine class path";
    } catch (InvocationTargetException e) {
      rule = "has thrown " + e.getCause();
    } catch (ReflectiveOperationException e) {
      rule = "is not a public class with a public constructor without arguments";
    } catch (LinkageError e) {
      rule = "cannot be loaded: " + e;
    }
    throw setting.refused("must name machines, but " + name + " " + rule);
  }
}

package io.balsa.machine.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.sim.Application;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/**
 * Loads a copy of the engine and the simulator that logs nothing. Simulated members report hundreds
 * of crashes and elections, and SLF4J has no way to silence them without touching the application's
 * logging configuration.
 */
final class QuietLoader extends ClassLoader {
  private static final Pattern COPIED =
      Pattern.compile("io\\.balsa\\.(data|engine|history|mvcc|raft|restore|sim|storage|wire)\\..*");
  // Of equal length, so that one replaces the other in a constant pool.
  private static final String FACTORY = "org/slf4j/LoggerFactory";
  private static final String SILENT = "io/balsa/sim/SilentLogs";
  private static final QuietLoader INSTANCE = new QuietLoader();

  private QuietLoader() {
    super(QuietLoader.class.getClassLoader());
  }

  /** The copy's {@link io.balsa.sim.Trial}. */
  @SuppressWarnings("unchecked")
  static BiConsumer<Application, long[]> trial() {
    if (INSTANCE.getResource("io/balsa/engine/replica/Replica.class") == null) {
      throw new IllegalStateException(
          "the test kit needs io.balsa:balsa on the class path; balsa-shaded is not enough");
    }
    try {
      return (BiConsumer<Application, long[]>)
          INSTANCE.loadClass("io.balsa.sim.Trial").getConstructor().newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("the simulator cannot be loaded", e);
    }
  }

  @Override
  protected synchronized Class<?> loadClass(String name, boolean resolve)
      throws ClassNotFoundException {
    if (!COPIED.matcher(name).matches() || name.equals(Application.class.getName())) {
      return super.loadClass(name, resolve);
    }
    Class<?> loaded = findLoadedClass(name);
    return loaded != null ? loaded : copy(name);
  }

  private Class<?> copy(String name) throws ClassNotFoundException {
    try (InputStream file = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
      if (file == null) {
        throw new ClassNotFoundException(name);
      }
      byte[] bytes =
          new String(file.readAllBytes(), ISO_8859_1).replace(FACTORY, SILENT).getBytes(ISO_8859_1);
      return defineClass(name, bytes, 0, bytes.length);
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }
}

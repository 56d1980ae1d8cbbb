package io.balsa.machine.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.sim.Application;
import io.balsa.sim.SilentLogs;
import io.balsa.sim.Trial;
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
  // The start of the names of internal classes, which balsa-shaded relocates together with its kit.
  private static final String ROOT = Application.class.getPackageName().replaceFirst("sim$", "");
  private static final Pattern COPIED =
      Pattern.compile(
          Pattern.quote(ROOT) + "(data|engine|history|mvcc|raft|restore|sim|storage|wire)\\..*");
  private static final String FACTORY = constant("org.slf4j.LoggerFactory");
  private static final String SILENT = constant(SilentLogs.class.getName());
  private static final QuietLoader INSTANCE = new QuietLoader();

  private QuietLoader() {
    super(QuietLoader.class.getClassLoader());
  }

  /** The copy's {@link Trial}. */
  @SuppressWarnings("unchecked")
  static BiConsumer<Application, long[]> trial() {
    if (INSTANCE.getResource(file(ROOT + "engine.replica.Replica")) == null) {
      throw new IllegalStateException(
          "this test kit needs io.balsa:"
              + (ROOT.endsWith(".shaded.") ? "balsa-shaded" : "balsa")
              + " on the class path: use the classifier testkit of the artifact that you depend on");
    }
    try {
      return (BiConsumer<Application, long[]>)
          INSTANCE.loadClass(Trial.class.getName()).getConstructor().newInstance();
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
    try (InputStream file = getParent().getResourceAsStream(file(name))) {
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

  private static String file(String className) {
    return className.replace('.', '/') + ".class";
  }

  /** The constant pool's entry for an ASCII name of fewer than 256 characters (JVMS 4.4.7). */
  private static String constant(String className) {
    return "\1\0" + (char) className.length() + className.replace('.', '/');
  }
}

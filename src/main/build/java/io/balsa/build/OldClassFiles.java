package io.balsa.build;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.util.Map;
import java.util.TreeMap;

/**
 * Converts a library's class files from before Java 6, such as picocli's, to those of Java 8.
 *
 * <p>Such files have no stack maps. Java 25 leaves them out of an AOT cache, and crashes while it
 * creates the cache of a program whose lambdas refer to them.
 */
public final class OldClassFiles {
  private static final ClassFileVersion JAVA_8 = ClassFileVersion.of(ClassFile.JAVA_8_VERSION, 0);

  // A method gets new stack maps only if its code is transformed.
  private static final ClassTransform TO_JAVA_8 =
      ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)
          .andThen((out, part) -> out.with(part instanceof ClassFileVersion ? JAVA_8 : part));

  private OldClassFiles() {}

  /** Takes the library's jar, the jar to write with its classes, and the time of those entries. */
  public static void main(String[] arguments) throws IOException {
    Path library = Path.of(arguments[0]);
    try (var loader = new URLClassLoader(new URL[] {library.toUri().toURL()})) {
      ClassFile format =
          ClassFile.of(
              ClassFile.ClassHierarchyResolverOption.of(
                  ClassHierarchyResolver.ofResourceParsing(loader).cached()));
      Map<String, byte[]> classes = new TreeMap<>(Library.read(library).files());
      classes.keySet().removeIf(path -> !path.endsWith(".class") || path.startsWith("module-info"));
      classes.replaceAll((_, old) -> format.transformClass(format.parse(old), TO_JAVA_8));
      ShadedJar.write(
          Path.of(arguments[1]), classes, OffsetDateTime.parse(arguments[2]).toLocalDateTime());
    }
  }
}

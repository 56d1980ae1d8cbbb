package io.balsa.build;

import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.lang.model.SourceVersion;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.ModuleVisitor;
import org.objectweb.asm.Opcodes;

/** The {@code module-info.class} of the shaded jar. */
final class Descriptor {
  private static final List<String> EXPORTS =
      List.of(
          "io/balsa/client",
          "io/balsa/jdk",
          "io/balsa/machine",
          "io/balsa/shedlock",
          "io/balsa/spring");
  // What only some applications use, and the modules of the JDK that the libraries do without.
  private static final List<String> OPTIONAL =
      List.of(
          "com.hazelcast.core",
          "java.compiler",
          "java.desktop",
          "java.sql",
          "jdk.jfr",
          "micrometer.core",
          "net.javacrumbs.shedlock.core",
          "software.amazon.awssdk.auth",
          "software.amazon.awssdk.awscore",
          "software.amazon.awssdk.core",
          "software.amazon.awssdk.http",
          "software.amazon.awssdk.regions",
          "software.amazon.awssdk.services.s3",
          "software.amazon.awssdk.utils",
          "spring.aop",
          "spring.beans",
          "spring.boot",
          "spring.boot.actuator",
          "spring.boot.autoconfigure",
          "spring.boot.health",
          "spring.context",
          "spring.core",
          "spring.integration.core",
          "spring.tx");

  private Descriptor() {}

  static byte[] of(Classes classes, Set<String> paths, List<Library> libraries, String version) {
    ClassWriter file = new ClassWriter(0);
    file.visit(Opcodes.V17, Opcodes.ACC_MODULE, "module-info", null, null, null);
    ModuleVisitor module = file.visitModule("io.balsa", 0, version);
    // For jlink, a folder of resources is a package too, if its name is valid for one.
    SortedSet<String> packages = packages(paths);
    packages.removeIf(name -> !SourceVersion.isName(name));
    packages.forEach(name -> module.visitPackage(internal(name)));

    modulesOfJdk(classes).forEach(name -> module.visitRequire(name, 0, null));
    module.visitRequire("org.slf4j", 0, null);
    OPTIONAL.forEach(name -> module.visitRequire(name, Opcodes.ACC_STATIC_PHASE, null));

    for (String name : EXPORTS) {
      if (packages.contains(name.replace('/', '.'))) {
        module.visitExport(name, 0);
      }
    }
    if (packages.contains("io.balsa.spring")) {
      module.visitOpen("io/balsa/spring", 0); // Spring creates its beans by reflection.
    }

    uses(classes, libraries).forEach(module::visitUse);
    classes
        .services()
        .forEach(
            (service, providers) ->
                module.visitProvide(
                    internal(service),
                    providers.stream().map(Descriptor::internal).toArray(String[]::new)));
    module.visitEnd();
    return file.toByteArray();
  }

  private static SortedSet<String> modulesOfJdk(Classes classes) {
    Set<String> needed = packages(classes.applicationTypes());
    return ModuleFinder.ofSystem().findAll().stream()
        .map(module -> module.descriptor())
        .filter(
            module ->
                module.exports().stream()
                    .anyMatch(export -> !export.isQualified() && needed.contains(export.source())))
        .map(ModuleDescriptor::name)
        .filter(name -> !OPTIONAL.contains(name))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** The bundled services that a library provides or declares that it uses. */
  private static SortedSet<String> uses(Classes classes, List<Library> libraries) {
    Stream<String> declared =
        libraries.stream()
            .map(library -> library.files().get("module-info.class"))
            .filter(Objects::nonNull)
            .flatMap(file -> ModuleDescriptor.read(ByteBuffer.wrap(file)).uses().stream())
            .map(Relocation::binaryName);
    return Stream.concat(declared, classes.services().keySet().stream())
        .map(Descriptor::internal)
        .filter(service -> classes.files().containsKey(service + ".class"))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static SortedSet<String> packages(Set<String> types) {
    return types.stream().map(Relocation::packageOf).collect(Collectors.toCollection(TreeSet::new));
  }

  private static String internal(String name) {
    return name.replace('.', '/');
  }
}

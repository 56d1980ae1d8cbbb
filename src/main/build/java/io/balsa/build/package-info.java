/**
 * Builds {@code io.balsa:balsa-shaded}. Maven runs {@link io.balsa.build.ShadedJar} in its package
 * phase; nothing of this package is published. {@link io.balsa.build.Inventory} also writes the
 * SBOM of the server's jar, {@link io.balsa.build.OldClassFiles} prepares picocli for that jar, and
 * {@link io.balsa.build.RxRewriter} adapts the generated RxJava API.
 *
 * <p>The shade plugin applies one set of rules to every class. This jar needs three: {@code
 * io.balsa.spring} refers only to the application's libraries and must not change, the strings of
 * {@code io.balsa.jdk} name the application's event loops, and everything else is relocated, with
 * its system properties and thread names. The jar also needs a descriptor of what is left in it.
 *
 * <p>Its test kit is relocated by the same rules, and has the classes that the kit reaches and the
 * shaded jar lacks.
 *
 * <p>Start with {@link io.balsa.build.Relocation}, which has the rules. {@code ShadedJarTest}
 * checks the result.
 */
package io.balsa.build;

/**
 * Tests an application's machine in Balsa's deterministic simulator. Start with {@link
 * io.balsa.machine.testkit.Simulation}.
 *
 * <p>It is published with the simulator, {@code io.balsa.sim}, under the classifier {@code testkit}
 * of both artifacts, and lies among the tests so that no other artifact has any of it. It must not
 * use JUnit or AssertJ; {@code pom.xml} lists the classes of that jar.
 */
package io.balsa.machine.testkit;

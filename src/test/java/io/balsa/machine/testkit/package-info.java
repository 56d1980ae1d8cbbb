// This package and io.balsa.sim lie among the tests so that only the testkit jars have them. They
// must not use JUnit or AssertJ; pom.xml lists the classes of those jars.

/**
 * Tests an application's machine in Balsa's deterministic simulator. Start with {@link
 * io.balsa.machine.testkit.Simulation}.
 *
 * <p>The kit is published under the classifier {@code testkit} of both artifacts. It works with any
 * test framework. Keep it on the class path, not on the module path.
 *
 * <p>It finds only the bugs that the test's commands reach. It simulates one machine, without the
 * client APIs, users, quotas or restores.
 */
package io.balsa.machine.testkit;

// This source root is the content of the testkit jars: this API, and the simulator behind it.
// Although it is compiled together with Balsa's tests, it must not use those tests, JUnit or
// AssertJ.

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

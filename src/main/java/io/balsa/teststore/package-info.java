/**
 * The engine of the test store, whose time and faults a test controls. Its public faces are {@code
 * io.balsa.jdk.TestStore} and {@code io.balsa.junit5.VertxTestStore}.
 *
 * <p>The member is an ordinary temporary member, and runs in real time. Each {@code Instance} is an
 * ordinary client, with an {@code InstanceScheduler} and an {@code InstanceLink} in place of its
 * scheduler and its link. The scheduler puts some of the client's timers on clocks that the test
 * moves, and the link holds back or refuses calls. {@code StoreLeases} ends the instances' leases
 * by the test's clock, so the member needs no clock of the test.
 *
 * <p>Each operation ends with an {@code IdleWait}, which relies on every hand-over between threads
 * being counted by the {@code Activity}. State is confined to the context of the member's link,
 * unless a class says otherwise.
 *
 * <p>Start with {@link io.balsa.teststore.ControlledStore}.
 */
package io.balsa.teststore;

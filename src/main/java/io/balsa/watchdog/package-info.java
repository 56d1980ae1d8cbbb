/**
 * Notices that a member or client has lost a task or an event loop to an {@link java.lang.Error},
 * and keeps deadlines when no event loop can.
 *
 * <p>Only evidence of a loss may end a member or client: an error on one of its own contexts, a
 * dead event loop, or work that stays undone while its event loop runs. A stall is no evidence, and
 * neither is a shortage of {@link io.balsa.watchdog.HeapMonitor}. The application's code therefore
 * never runs on a guarded context.
 *
 * <p>Start with {@link io.balsa.watchdog.ErrorTrap}, which notices. The {@link
 * io.balsa.watchdog.Watchdog} is the thread that can still act.
 */
package io.balsa.watchdog;

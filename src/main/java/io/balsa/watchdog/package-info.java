/**
 * Detects that an {@link java.lang.Error} has killed a task or an event loop of a member or client,
 * and enforces deadlines when no event loop can.
 *
 * <p>A member or client may be stopped only on evidence of such a loss: an error on one of its own
 * contexts, a dead event loop, or work that stays undone while its event loop runs. A stall is not
 * evidence, and neither is a shortage that {@link io.balsa.watchdog.HeapMonitor} has counted.
 * Application code never runs on a guarded context, so that its errors do not count as a loss.
 *
 * <p>Start reading at {@link io.balsa.watchdog.ErrorTrap}, which detects the loss. {@link
 * io.balsa.watchdog.Watchdog} provides the thread that can still react to it. {@link
 * io.balsa.watchdog.InterruptibleTask} interrupts application code without blocking the caller.
 */
package io.balsa.watchdog;

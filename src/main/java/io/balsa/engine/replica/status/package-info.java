/**
 * A member's status, readiness, warnings and recent history. It reads the other parts of the
 * replica and changes none.
 *
 * <p>Start with {@link io.balsa.engine.replica.status.StatusReport}.
 */
package io.balsa.engine.replica.status;

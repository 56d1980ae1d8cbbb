/**
 * Everything that the log determines, and its snapshot format. An entry's effect depends on the log
 * alone: not on a cache, a setting or the member's release.
 *
 * <p>The caller applies committed entries in index order, each until it is finished.
 *
 * <p>Start with {@link io.balsa.engine.replica.state.StateMachine}.
 */
package io.balsa.engine.replica.state;

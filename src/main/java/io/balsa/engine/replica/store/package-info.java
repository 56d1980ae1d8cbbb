/**
 * Serves the key-value store to clients: admits writes within the quotas, reads responses in
 * bounded steps, expires leases, and streams backups.
 *
 * <p>Responses and events of one turn are collected in {@code AnswerBatches}, which the caller
 * sends at its end. All memory comes from the member's budget.
 *
 * <p>Start with {@link io.balsa.engine.replica.store.RequestPolicy}, then {@code Admission} for
 * writes and {@code AnswerQueue} for reads.
 */
package io.balsa.engine.replica.store;

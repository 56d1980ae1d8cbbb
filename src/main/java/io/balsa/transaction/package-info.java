/**
 * Lets the locks of the JDK API and of the ShedLock provider last until the end of the caller's
 * Spring transaction. Call {@link io.balsa.transaction.SpringTransaction} on the application's
 * thread, because Spring binds a transaction to its thread.
 */
package io.balsa.transaction;

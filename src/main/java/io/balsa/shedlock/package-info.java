/**
 * Lets ShedLock keep its locks in Balsa, through {@link io.balsa.shedlock.BalsaLockProvider}. The
 * application must supply {@code shedlock-core} 6 or 7. Spring is not needed. Arguments must not be
 * null.
 */
package io.balsa.shedlock;

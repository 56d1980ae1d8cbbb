/**
 * ShedLock on Balsa: {@link io.balsa.shedlock.BalsaLockProvider}. The application brings {@code
 * shedlock-core} 6 or 7. Spring is not needed. Arguments must not be null.
 */
package io.balsa.shedlock;

/**
 * Tests of the ShedLock provider against real members. {@code KeptLeaseTest} covers the timing of
 * its leases in virtual time, and {@code io.balsa.spring.SchedulerLockTest} the annotations.
 */
package io.balsa.shedlock;

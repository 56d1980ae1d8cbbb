/**
 * Compares the heap that a real member retains with what its memory budget has booked. {@link
 * io.balsa.budget.HeapBudgetTest} runs the loads of each way in against a {@link
 * io.balsa.budget.MeasuredMember}. The clients are bare sockets, so that they take no heap
 * themselves.
 */
package io.balsa.budget;

/**
 * Checks that a real member's memory budget accounts for the heap that the member retains. {@link
 * io.balsa.budget.HeapBudgetTest} runs the loads for each transport against a {@link
 * io.balsa.budget.MeasuredMember}. The clients are raw sockets, so that they use no heap
 * themselves.
 */
package io.balsa.budget;

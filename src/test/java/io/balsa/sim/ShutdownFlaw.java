package io.balsa.sim;

/**
 * Deliberate bugs that prove that the {@link ShutdownJudge} can fail. Each begins a shutdown that
 * nobody has announced, as release 0.7.0 did. {@link ShutdownApplication} injects them.
 */
enum ShutdownFlaw {
  NONE,
  /** A close or an undeployment that times out begins a shutdown. */
  GUESSES_FROM_A_TIMEOUT,
  /** Suspending a routine begins a shutdown. */
  GUESSES_FROM_A_SUSPENSION
}

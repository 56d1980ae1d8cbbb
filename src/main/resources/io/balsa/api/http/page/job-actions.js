import { ask } from "./api.js";
import { element } from "./elements.js";
import { attempt } from "./outcomes.js";

const RESULTS = { run: "A run was requested.", pause: "The job is paused.", resume: "The job is resumed." };

/**
 * The buttons that run, pause and resume a job.
 *
 * @param label the job's name as it is shown
 */
export function actionButtons(label, job) {
  const send = (action, parameters) => attempt(`Job ${label}`, RESULTS[action],
    ask(`v1/jobs/${action}?${new URLSearchParams({ name: job.name, ...parameters })}`, { method: "POST" }));
  const run = () => {
    const parameters = confirmRun(label, job);
    return parameters && send("run", parameters);
  };
  const button = (id, text, onclick) =>
    element("button", { type: "button", "data-key": id, "aria-label": `${text}: ${label}`, onclick }, text);
  return element("div", { class: "job-actions" },
    job.paused ? null : button("run", "Run now", run),
    job.paused ? button("pause", "Resume", () => send("resume")) : button("pause", "Pause", () => send("pause")));
}

/** Returns the request's parameters, or null if the operator declines. */
function confirmRun(label, job) {
  if (job.running) {
    return confirm(`${label} is running, and will not run again if that run succeeds. Give it fresh attempts?`) ? {} : null;
  }
  if (!job.periodDone) {
    return confirm(`Run ${label} now, with fresh attempts?`) ? {} : null;
  }
  const period = new Date(job.lastDoneMillis).toISOString();
  if (!confirm(`${label} has already succeeded for the period of ${period}. Run that period again?`)) {
    return null;
  }
  if (job.earlierDoneKnown) {
    return { again: true };
  }
  const lastDone = prompt(`When did the last done period before ${period} start? The run gets this time as lastDone().`);
  return lastDone === null ? null : { again: true, lastDone };
}

import { element, moment, repeat, sentence } from "./elements.js";
import { update } from "./update.js";

const POLL_MILLIS = 2000;
const PAUSE_MILLIS_MAX = 10_000;
const OLD_MILLIS = 7000; // Longer than any usual interval between two reads.
const area = document.getElementById("outcomes"); // It is outside the views, so it outlives them.

/**
 * Shows that a write is under way, and then its outcome. A success stays until the next write. A
 * failure stays until the user dismisses it, or tries the same subject again.
 *
 * @param success the text for a write that has succeeded
 * @returns whether the write has succeeded
 */
export async function attempt(subject, success, write) {
  [...area.children].filter((old) => old.matches(".good") || (old.matches(".bad") && old.dataset.subject === subject))
    .forEach((old) => old.remove());
  const line = element("p", { class: "pending", "data-subject": subject }, `${subject}: Waiting for the member…`);
  area.prepend(line);
  const failure = await write.then(() => null, ({ isRefused, message }) =>
    `${isRefused ? "Rejected" : "The change may or may not have been made"}: ${sentence(message)}`);
  line.className = failure ? "bad" : "good";
  line.replaceChildren(`${subject}: ${failure ?? success}`, element("button", { type: "button", onclick: () => line.remove() }, "Dismiss"));
  refreshView();
  return !failure;
}

/** Tells the present view to read its data again, as after a write or an outage. */
export function refreshView() {
  dispatchEvent(new Event("refresh"));
}

export function onRefresh(signal, read) {
  addEventListener("refresh", read, { signal });
}

/**
 * Labels a card with the time of its data, for as long as that data is old.
 *
 * @returns a function that takes the time at which the data was read, or null if there is no data
 */
export function labelAge(card, signal, words = "As of") {
  const label = element("span", { class: "age bad" });
  let readAt = null;
  const show = () => update(label, readAt && Date.now() - readAt > OLD_MILLIS ? `${words} ${moment(new Date(readAt))}` : null);
  card.prepend(label);
  repeat(1000, signal, show);
  return (millis) => {
    readAt = millis;
    show();
  };
}

/**
 * Repeats a read at each refresh, and every few seconds while the tab is visible. A read that was
 * denied is not polled, because each refusal counts as a failed request.
 *
 * @param card shows what was read, and is labelled while that is old
 * @param read is given a signal that fires when a newer read replaces it
 * @param fail is given the problem of a read that has failed
 * @param rest the pause after a slow read, as a multiple of the time that the read took
 * @returns a function that reads at once; its first call starts the polling
 */
export function keepCurrent(card, signal, read, fail, rest = 5) {
  const setReadAt = labelAge(card, signal);
  let reading = null;
  async function readAgain() {
    reading?.abort();
    reading = new AbortController();
    const [mine, start, readAt] = [AbortSignal.any([signal, reading.signal]), performance.now(), Date.now()];
    const problem = await read(mine).then(() => setReadAt(readAt), (cause) => cause);
    if (problem && !mine.aborted) {
      fail(problem);
    }
    if (problem?.status !== 403) {
      const pause = problem ? 0 : Math.min(rest * (performance.now() - start), PAUSE_MILLIS_MAX);
      setTimeout(() => mine.aborted || document.hidden || readAgain(), Math.max(POLL_MILLIS, pause));
    }
  }
  onRefresh(signal, readAgain);
  return readAgain;
}

/** Has the browser ask before a reload or a close, whenever something would be lost. */
export function guardUnload(wouldLose) {
  addEventListener("beforeunload", (event) => wouldLose() && event.preventDefault());
}

guardUnload(() => area.querySelector(".pending"));

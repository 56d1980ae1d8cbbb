import { element, sentence } from "./elements.js";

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

/** Has the browser ask before a reload or a close, whenever something would be lost. */
export function guardUnload(wouldLose) {
  addEventListener("beforeunload", (event) => wouldLose() && event.preventDefault());
}

guardUnload(() => area.querySelector(".pending"));

import { bytesOf, NO_ANSWER, Problem, textOf, watch } from "./api.js";
import { element, field, repeat, row, shortened, table, time } from "./elements.js";

const EVENTS_MAX = 500;
const RETRY_MILLIS = 1000;
const TITLES = ["Received", "Revision", "Change", "Key", "Value"];
const TEMPORARY = [NO_ANSWER, "no-leader", "stopping", "timeout", "too-many-requests"];

/** The changes of keys as they happen. An interrupted watch resumes, and misses no change. */
export function show({ view, signal, report, query }) {
  const prefix = element("input", { name: "prefix", value: query.get("prefix") ?? "", spellcheck: "false" });
  const button = element("button", { class: "main" }, "Watch");
  const state = element("p", { class: "quiet", role: "status" }, "Not watching.");
  const events = table("Changes", TITLES, []);
  const rows = events.querySelector("tbody");
  let watching = null; // Ends the present watch.
  let revision = null; // All changes up to this one were received.

  view.append(
    element("h1", {}, "Watch"),
    element("form", {
      onsubmit: (event) => {
        event.preventDefault();
        if (watching) {
          stop();
        } else {
          start();
        }
      },
    }, field("Key prefix", prefix, "grow"), button),
    element("div", { class: "card" }, state, events),
  );

  function start() {
    watching = new AbortController();
    revision = null;
    const mine = AbortSignal.any([signal, watching.signal]);
    const keys = new TextEncoder().encode(prefix.value);
    button.textContent = "Stop";
    prefix.readOnly = true;
    tell("Connecting…");
    report(null);
    repeat(RETRY_MILLIS, mine, async () => {
      try {
        await watch(keys, revision, mine, take);
        interrupted("the member closed the stream");
      } catch (problem) {
        if (mine.aborted) {
          return;
        }
        if (TEMPORARY.includes(problem.kind)) {
          interrupted(problem.kind === NO_ANSWER ? "the member does not respond" : problem.message);
        } else {
          stop();
          report(problem);
        }
      }
    });
  }

  function stop() {
    watching.abort();
    watching = null;
    button.textContent = "Watch";
    prefix.readOnly = false;
    tell("Not watching.");
  }

  function interrupted(reason) {
    const missing = revision === null ? "" : ` Changes after revision ${revision} will follow.`;
    tell(`Interrupted: ${reason}. Reconnecting.${missing}`, "bad");
  }

  function tell(text, className = "quiet") {
    state.textContent = text;
    state.className = className;
  }

  /** Throws at an event that ends the stream. */
  function take({ type, data, id }) {
    switch (type) {
      case "change":
        rows.prepend(...data.changes.slice(-EVENTS_MAX).map((change) => changeRow(data.revision, change)).reverse());
        while (rows.childElementCount > EVENTS_MAX) {
          rows.lastElementChild.remove();
        }
        break;
      case "progress":
        break;
      case "ended":
        throw new Problem(503, "no-leader", data.reason);
      case "slow":
        throw new Problem(429, "too-many-requests", "changes arrive faster than this page can read them");
      case "compacted":
        throw new Error(`The watch ended: changes before revision ${data.compactRevision} were compacted before they were delivered.`);
      default:
        throw new Problem(data.status, data.kind, `The watch ended: ${data.detail ?? type}`);
    }
    if (id !== null) {
      revision = id;
      tell(`Watching. Received all changes up to revision ${revision}.`);
    }
  }
}

function changeRow(revision, change) {
  return row(TITLES, [
    time(new Date()),
    String(revision),
    change.type,
    element("code", { class: "key" }, shortened(textOf(bytesOf(change, "key")))),
    element("code", { class: "value" }, change.type === "put" ? shortened(textOf(bytesOf(change, "value"))) : ""),
  ]);
}

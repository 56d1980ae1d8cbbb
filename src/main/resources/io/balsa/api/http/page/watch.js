import { bytesOf, isSame, NO_ANSWER, Problem, read, revisionFor, textOf, unlessCompacted, utf8, watch } from "./api.js";
import { element, field, folded, note, number, repeat, row, sentence, table, time } from "./elements.js";
import { update } from "./update.js";

const EVENTS_MAX = 500;
const RETRY_MILLIS = 1000;
const TITLES = ["Received", "Revision", "Change", "Key", "Value"];
const TEMPORARY = [0, 429, 503, 504]; // The statuses of problems that may pass; 0 stands for no answer.

// The last watch outlives its view. It holds no connection meanwhile, and resumes when the user returns.
const cut = note();
const events = table("Changes", TITLES, []);
const rows = events.querySelector("tbody");
let watched = null; // Its prefix.
let isStopped = true;
let since = null; // It began after this revision.
let revision = null; // All changes up to this one were received.
let lastPut = null; // The newest put that was received.
let received = 0;

/** The changes of keys as they happen. An interrupted watch resumes, and misses no change. A new watch starts a new table. */
export function show({ view, signal, report, query }) {
  const prefix = element("input", { name: "prefix", value: query.get("prefix") ?? watched, spellcheck: "false" });
  const button = element("button", { class: "main" }, "Watch");
  const state = element("p", { class: "quiet", role: "status" }, "Not watching.");
  let watching = null; // Ends the present connection and its retries.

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
    element("div", { class: "card watch" }, state, cut, events),
  );
  if (query.has("prefix") && prefix.value !== watched) {
    start();
  } else if (!isStopped) {
    resume();
  }

  function start() {
    watched = prefix.value;
    isStopped = false;
    since = null;
    revision = null;
    lastPut = null;
    received = 0;
    update(rows);
    update(cut);
    resume();
  }

  function resume() {
    watching = new AbortController();
    history.replaceState(null, "", `#/watch?${new URLSearchParams({ prefix: prefix.value })}`);
    const mine = AbortSignal.any([signal, watching.signal]);
    const keys = utf8(prefix.value);
    button.textContent = "Stop";
    prefix.readOnly = true;
    tell("Connecting…");
    report(null);
    repeat(RETRY_MILLIS, mine, async () => {
      try {
        await checkHistory(keys, mine);
        await watch(keys, revision, mine, take);
        interrupted("the member closed the stream");
      } catch (problem) {
        if (mine.aborted) {
          return;
        }
        if (TEMPORARY.includes(problem.status) && problem.kind !== "value-corrupt") {
          interrupted(problem.kind === NO_ANSWER ? "the member does not respond" : problem.message);
        } else {
          stop();
          isStopped = problem.status !== 401; // The watch resumes after the login.
          report(problem);
        }
      }
    });
  }

  /** Throws if the store has lost changes that were received. A member would resume the watch, and skip the changes in their place. */
  async function checkHistory(keys, mine) {
    const current = revision && await revisionFor(keys, mine);
    const hasLostPut = async () =>
      !isSame(await read(bytesOf(lastPut, "key"), lastPut.modRevision, mine), { ...lastPut, value: bytesOf(lastPut, "value") });
    if (current < revision || (lastPut && await unlessCompacted(hasLostPut()))) {
      throw new Error(`The watch ended: the store's revision went back after revision ${revision}, and is now ${current}. Its data was erased or replaced.`);
    }
  }

  function stop() {
    watching.abort();
    watching = null;
    isStopped = true;
    button.textContent = "Watch";
    prefix.readOnly = false;
    tell("Not watching.");
  }

  function interrupted(reason) {
    const missing = revision === null ? "" : ` Changes after revision ${revision} will follow.`;
    tell(`Interrupted: ${sentence(reason)} Reconnecting.${missing}`, "bad");
  }

  function tell(text, className = "quiet") {
    update(state, text);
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
        lastPut = data.changes.findLast((change) => change.type === "put") ?? lastPut;
        received += data.changes.length;
        update(cut, received > EVENTS_MAX ? `The newest ${EVENTS_MAX} of ${number(received)} changes are shown.` : null);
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
      since ??= type === "change" ? id - 1 : id;
      revision = id;
      tell(`Watching since revision ${since}. Received all changes up to revision ${revision}.`);
    }
  }
}

function changeRow(revision, change) {
  return row(TITLES, [
    time(new Date()),
    String(revision),
    change.type,
    folded(textOf(bytesOf(change, "key")), "key"),
    folded(change.type === "put" ? textOf(bytesOf(change, "value")) : "", "value"),
  ]);
}

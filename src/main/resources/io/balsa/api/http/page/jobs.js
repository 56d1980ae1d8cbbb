import { readPages } from "./api.js";
import { counted, duration, element, moment, note, number, shortened, table, timeline } from "./elements.js";
import { actionButtons } from "./job-actions.js";
import { labelAge, onRefresh } from "./outcomes.js";
import { RowAnchor } from "./row-anchor.js";
import { writes } from "./settings.js";
import { update } from "./update.js";

const POLL_MILLIS = 2000; // For each page of the answer, so that many jobs cost no more per second.
const IDLE_POLL_MILLIS = 5000;
const ROWS_MAX = 50;
const EVENTS_MAX = 20;
const NAME_CHARACTERS = 128;
const MESSAGE_CHARACTERS = 700; // A warning that quotes a whole message.

/** A card with the jobs, hidden while there are none. The member derives their states and warnings. */
export class Jobs {
  constructor(signal) {
    this.signal = signal;
    this.content = element("div");
    this.anchor = new RowAnchor(this.content, signal);
    this.past = element("div");
    const zone = note(`Times are in your time zone, ${Intl.DateTimeFormat().resolvedOptions().timeZone}. Times that end in Z are in UTC.`);
    this.view = element("div", { class: "card jobs", hidden: true }, element("h2", {}, "Jobs"), this.content, zone, this.past);
    this.setReadAt = labelAge(this.view, signal);
    this.areAllKnown = false; // Whether the warnings of all jobs are known.
    this.known = new Map(); // The jobs of the last answer, by name.
    this.events = [];
    this.warned = 0;
    this.paused = 0;
    this.dueAt = 0; // Infinity while a request is under way.
    this.hasLeader = false;
    this.isDenied = false;
    onRefresh(signal, () => { this.dueAt = this.dueAt === Infinity ? Infinity : 0; });
  }

  /** For the headline; empty if all is well. */
  troubles() {
    return this.warned === 0 ? [] : [`${counted(this.warned, "job")} ${this.warned === 1 ? "has a warning" : "have warnings"}`];
  }

  /** For the headline. A pause is no trouble, but must not be forgotten. */
  notes() {
    return [
      ...this.paused === 0 ? [] : [`${counted(this.paused, "job")} ${this.paused === 1 ? "is" : "are"} paused`],
      ...this.areAllKnown || !this.hasLeader ? [] : ["the jobs' warnings are not known"],
    ];
  }

  /** Reads the jobs if that is due. Without a leader, or after a denial, it does not try: each refusal would count as a failed request. */
  async update(hasLeader) {
    this.hasLeader = hasLeader;
    if (!hasLeader && !this.isDenied) {
      this.showUnknown("this member does not respond, or knows no leader.");
      return;
    }
    if (this.isDenied || performance.now() < this.dueAt) {
      return;
    }
    this.dueAt = Infinity;
    let pause = IDLE_POLL_MILLIS;
    try {
      const { all, pages, isComplete, nowMillis } = await readPages("v1/jobs", {}, "jobs", this.signal);
      pause = all.length === 0 ? IDLE_POLL_MILLIS : pages * POLL_MILLIS;
      if (this.hasLeader) {
        this.show(all, isComplete, nowMillis);
      }
    } catch (problem) {
      this.isDenied = problem.status === 403;
      this.view.hidden &&= !this.isDenied;
      this.showUnknown(problem.message);
    }
    this.dueAt = performance.now() + pause;
  }

  /** Takes the table away: an old one would show runs that have long ended. */
  showUnknown(reason) {
    this.warned = 0;
    this.paused = 0;
    this.areAllKnown = false;
    this.setReadAt(null);
    this.replace(note(`The jobs cannot be read: ${reason}`));
  }

  show(jobs, isComplete, nowMillis) {
    this.areAllKnown = isComplete;
    this.setReadAt(Date.now());
    for (const job of jobs.filter(({ name }) => this.known.has(name))) {
      eventsOf(this.known.get(job.name), job, this.lastEvent(job.name)).forEach((event) => this.add(job.name, event));
    }
    if (this.events.length > 0) {
      this.showEvents();
    }
    this.known = new Map(jobs.map((job) => [job.name, job]));
    this.warned = jobs.filter(hasWarning).length;
    this.paused = jobs.filter(({ paused }) => paused).length;
    const shown = mostUrgent(jobs, this.anchor.key);
    const scope = `${number(shown.length)} of ${isComplete ? "" : "the first "}${counted(jobs.length, "job")} are shown,`
      + " preferring those with warnings. The command balsa job list shows all.";
    this.view.hidden = jobs.length === 0;
    this.replace(
      this.warned > 0 ? warningList(shown) : null,
      jobTable(shown, nowMillis),
      shown.length < jobs.length || !isComplete ? note(scope) : null);
  }

  replace(...parts) {
    update(this.content, ...parts);
    this.anchor.restore();
  }

  lastEvent(name) {
    return this.events.find((each) => each.name === name);
  }

  /** A job that keeps failing for one reason takes one line. */
  add(name, event) {
    const last = this.lastEvent(name);
    const repeated = event.message !== undefined && last?.message === event.message ? last : null;
    this.events = [{ name, date: new Date(), ...event }, ...this.events.filter((each) => each !== repeated)].slice(0, EVENTS_MAX);
  }

  showEvents() {
    const events = this.events.map(({ name, date, text }) => ({ date, text: `${nameOf(name)}: ${text}` }));
    update(this.past, element("h3", {}, "Since this page was opened"), timeline("Job events", events, EVENTS_MAX));
  }
}

function hasWarning(job) {
  return Object.keys(job.warnings).length > 0;
}

/** Chooses the jobs to show, including the job under the pointer. They stay sorted by name, so that no row moves when its state changes. */
function mostUrgent(jobs, pointedName) {
  const order = (job) => (job.name === pointedName ? -1 : rank(job));
  const chosen = new Set(jobs.toSorted((one, other) => order(one) - order(other)).slice(0, ROWS_MAX));
  return jobs.filter((job) => chosen.has(job));
}

function rank(job) {
  return hasWarning(job) ? 0 : job.failures > 0 || job.paused ? 1 : 2;
}

/** What has happened between two answers, the oldest first. A success is an event only after trouble. */
function eventsOf(before, job, lastEvent) {
  const isNew = (field) => job[field] !== null && !isSame(job[field], before[field]);
  const events = [];
  if (before.running !== null && isWithdrawn(before.running, job)) {
    events.push({ text: `the run on ${instanceOf(before.running)} stopped without a failure, as at a shutdown` });
  }
  if (job.missed > before.missed) {
    events.push({ text: `${counted(job.missed - before.missed, "period")} ended without a success` });
  }
  if (isNew("lastFailure")) {
    const message = shortened(job.lastFailure.message, MESSAGE_CHARACTERS);
    events.push({ message, text: `attempt ${job.lastFailure.number} failed on ${instanceOf(job.lastFailure)}: ${message}` });
  }
  if (isNew("lastSuccess") && (before.failures > 0 || events.length > 0 || (lastEvent && !lastEvent.isSuccess))) {
    const success = { isSuccess: true, text: `attempt ${job.lastSuccess.number} succeeded on ${instanceOf(job.lastSuccess)}` };
    events.splice(job.failures > 0 ? -1 : events.length, 0, success);
  }
  return events;
}

function isSame(attempt, other) {
  return attempt.startedMillis === other?.startedMillis && attempt.instance === other.instance;
}

/** Whether a run is gone without a trace: its number is free again, or another run has taken it. */
function isWithdrawn(run, job) {
  const recorded = [job.running, job.lastSuccess, job.lastFailure].filter(Boolean);
  const order = (attempt) => attempt.periodStartMillis - run.periodStartMillis || attempt.number - run.number;
  return !recorded.some((attempt) => isSame(attempt, run))
    && (recorded.some((attempt) => order(attempt) === 0) || recorded.every((attempt) => order(attempt) < 0));
}

function warningList(jobs) {
  return element("ul", { class: "list findings", "aria-label": "Job warnings" }, ...jobs.flatMap((job) =>
    Object.entries(job.warnings).map(([name, text]) => element("li", { "data-key": `${name} ${job.name}` },
      element("strong", { class: "bad" }, `Warning ${name}, job ${nameOf(job.name)}`), shortened(text, MESSAGE_CHARACTERS)))));
}

/** Only a run moves the next period on and counts the missed ones, so both stand still while a job is due. */
function jobTable(jobs, nowMillis) {
  const isDue = (job) => !job.paused && job.nextMillis !== null && job.nextMillis <= nowMillis;
  const titles = ["Name", "State", "Last success", "Last failure", "Failures in a row", "Missed periods", "Next period"];
  return table("Jobs", writes ? [...titles, "Actions"] : titles, jobs.map((job) => [
    element("strong", { class: "name" }, nameOf(job.name)),
    stateCell(job),
    job.lastSuccess ? element("div", { class: "run" }, ...attemptLines(job.lastSuccess))
      : job.lastDoneMillis === null ? "–" : `the period of ${at(job.lastDoneMillis)}`,
    job.lastFailure ? failureCell(job) : "–",
    job.failures,
    isDue(job) ? `${number(job.missed)} or more` : job.missed,
    element("span", {}, isDue(job) ? "due since " : "",
      element("span", { class: "whole" }, job.nextMillis === null || job.paused ? "–" : at(job.nextMillis))),
    ...(writes ? [actionButtons(nameOf(job.name), job)] : []),
  ]), jobs.map((job) => job.name));
}

/** A client of 0.5.0 holds the lock without recording its run. */
function stateCell({ running, holder, failures, warnings, paused, pausedAtMillis, wasScheduled }) {
  const states = [...(holder === null ? [] : ["running"]), ...(wasScheduled === false ? ["never scheduled"] : []),
    ...(paused ? [pausedAtMillis ? `paused since ${at(pausedAtMillis)}` : "paused"] : []), ...Object.keys(warnings)];
  const isBad = Object.keys(warnings).length > 0 || (failures > 0 && holder === null && !paused);
  return element("div", { class: "run" },
    element("span", { class: `dot ${isBad ? "bad" : holder === null ? "quiet" : "good"}` },
      states.join(", ") || (failures > 0 ? "failed" : "idle")),
    ...(running ? [`on ${instanceOf(running)}`, `since ${at(running.startedMillis)} (${duration(running.durationMillis)}), attempt ${running.number}`]
      : holder ? [`on ${nameOf(holder)}`] : []).map((line) => element("div", {}, line)));
}

/** A failure that a success has followed is history, and is shown in grey. */
function failureCell({ lastFailure, failures }) {
  return element("div", { class: `run failure ${failures > 0 ? "" : "quiet"}` }, ...attemptLines(lastFailure),
    element("code", { class: failures > 0 && "bad" }, shortened(lastFailure.message, MESSAGE_CHARACTERS)));
}

/** A run that never reported its end has no duration. */
function attemptLines(attempt) {
  const millis = attempt.durationMillis;
  const took = millis === 0 ? "" : `${millis < 2000 ? `${millis} ms` : duration(millis)} `;
  return [`${at(attempt.startedMillis)}, attempt ${attempt.number}`, `${took}on ${instanceOf(attempt)}`]
    .map((line) => element("div", {}, line));
}

function at(millis) {
  return moment(new Date(millis));
}

function instanceOf(attempt) {
  return nameOf(attempt.instance);
}

function nameOf(text) {
  return shortened(text, NAME_CHARACTERS);
}

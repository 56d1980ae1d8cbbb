import { counted, element, note, table, timeline } from "./elements.js";
import { update } from "./update.js";

const STEPS_MAX = 32; // As many as a member reports.

/** The learners that rollouts have left behind, folded away. */
export class GoneLearners {
  constructor() {
    this.title = element("summary", { class: "quiet" });
    this.list = element("div");
    this.view = element("details", { class: "gone", hidden: true }, this.title,
      note("They hold nothing back. Each may return, or is forgotten a day after it became absent."),
      this.list);
  }

  update(gone) {
    this.view.hidden = gone.length === 0;
    update(this.title, counted(gone.length, "stopped or absent learner"));
    update(this.list, table("Stopped or absent learners", ["Name", "ID", "State", "Zone", "Peer URL"],
      gone.map(({ name, id, state, zone, peerUrls }) => [
        element("strong", { class: "name" }, name),
        element("code", {}, id),
        state,
        zone || "–",
        element("code", {}, peerUrls.join(" ")),
      ]), gone.map(({ id }) => id)));
  }
}

/** What a managed cluster has done by itself, the newest first. */
export class Steps {
  constructor() {
    this.list = element("div");
    this.view = element("div", { class: "card steps", hidden: true }, element("h2", {}, "Automatic steps"), this.list);
  }

  /** A cluster in manual mode reports no steps. */
  update(steps = []) {
    this.view.hidden = steps.length === 0;
    const events = steps.map(({ clockMillis, kind, reason }) => ({ date: new Date(clockMillis), text: `${kind}: ${reason}` }));
    update(this.list, timeline("Automatic steps", events.reverse(), STEPS_MAX));
  }
}

/** The mode of a member and its cluster, as sentences to append; empty in manual mode. */
export function mode({ managed, foundsAlways }) {
  return (managed ? " It manages its own members." : "")
    + (foundsAlways ? " After a total loss it starts empty (found=always)." : "");
}

import { counted, element, moment, table } from "./elements.js";

/** The learners that rollouts have left behind, folded away. */
export class GoneLearners {
  constructor() {
    this.title = element("summary", { class: "quiet" });
    this.list = element("div");
    this.view = element("details", { class: "gone", hidden: true }, this.title,
      element("p", { class: "quiet" }, "They hold nothing back. Each may return, or is forgotten a day after it became absent."),
      this.list);
  }

  update(gone) {
    this.view.hidden = gone.length === 0;
    this.title.textContent = counted(gone.length, "stopped or absent learner");
    replaceIfChanged(this.list, table("Stopped or absent learners", ["Name", "ID", "State", "Zone", "Peer URL"],
      gone.map(({ name, id, state, zone, peerUrls }) => [
        element("strong", { class: "name" }, name),
        element("code", {}, id),
        state,
        zone || "–",
        element("code", {}, peerUrls.join(" ")),
      ])));
  }
}

/** What a managed cluster has done by itself, the newest first. */
export class Steps {
  constructor() {
    this.list = element("div");
    this.view = element("div", { class: "card steps", hidden: true }, element("h2", {}, "Automatic steps"), this.list);
  }

  /** Earlier releases report no steps. */
  update(steps = []) {
    this.view.hidden = steps.length === 0;
    replaceIfChanged(this.list, element("ol", { class: "list" }, ...[...steps].reverse().map(({ clockMillis, kind, reason }) =>
      element("li", {}, element("span", { class: "quiet" }, `${moment(new Date(clockMillis))} `),
        element("strong", {}, kind), ` ${reason}`))));
  }
}

/** The mode of a member and its cluster, as sentences to append; empty in manual mode. */
export function mode({ managed, foundsAlways }) {
  return (managed ? " It manages its own members." : "")
    + (foundsAlways ? " After a total loss it starts empty (found=always)." : "");
}

/** Leaves equal content alone, so that it can be scrolled and selected. */
function replaceIfChanged(parent, content) {
  if (parent.textContent !== content.textContent) {
    parent.replaceChildren(content);
  }
}

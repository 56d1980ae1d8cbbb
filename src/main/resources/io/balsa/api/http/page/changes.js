import { element, note, timeline } from "./elements.js";
import { update } from "./update.js";

const ENTRIES_MAX = 100;

/** What changed in the cluster, the newest first. */
export class Changes {
  constructor() {
    this.view = element("div", {}, note("Nothing in the last ten minutes."));
    this.entries = [];
    this.before = null;
    this.down = new Set(); // The ids of the members that were listed as down, and have not answered since.
  }

  update(cluster, history) {
    if (this.before === null) {
      this.pastElections(cluster, history);
    } else {
      this.compare(this.before, cluster);
    }
    for (const member of cluster.members) {
      if (member.down && !this.down.has(member.id)) {
        this.down.add(member.id);
        this.add(`${member.name} is down`, member.down.since);
      } else if (member.status && this.down.delete(member.id)) {
        this.add(`${member.name} is up`);
      }
    }
    this.before = cluster;
  }

  /** Elections before the page was opened, as this member saw them. */
  pastElections(cluster, history) {
    let known = null;
    for (const sample of history.samples.filter(({ leader }) => leader !== "0")) {
      if (known !== null && sample.leader !== known) {
        const name = find(cluster, sample.leader)?.name ?? sample.leader;
        this.add(elected(name, sample.term), new Date(Date.now() - (history.nowMillis - sample.atMillis)));
      }
      known = sample.leader;
    }
  }

  compare(before, cluster) {
    for (const member of cluster.members) {
      const old = find(before, member.id);
      if (before.gone.some(({ id }) => id === member.id)) {
        this.add(`${member.name} returned`);
      } else if (!old) {
        this.add(`${member.name} joined${member.learner ? " as a learner" : ""}`);
      } else if (old.learner && !member.learner) {
        this.add(`${member.name} became a voter`);
      } else if (!old.hasDiverged && member.hasDiverged) {
        this.add(`${member.name} diverged`);
      }
    }
    before.members.filter(({ id }) => !find(cluster, id)).forEach(({ id, name }) => {
      const state = cluster.gone.find((member) => member.id === id)?.state;
      this.add(state ? `${name} is ${state}` : `${name} was removed`);
    });
    if (cluster.leader?.id !== before.leader?.id) {
      this.add(cluster.leader ? elected(cluster.leader.name, cluster.own.term) : "No leader is known");
    }
  }

  add(text, date = new Date()) {
    this.entries = [{ text, date }, ...this.entries].sort((one, other) => other.date - one.date).slice(0, ENTRIES_MAX);
    update(this.view, timeline("Elections and changes", this.entries, ENTRIES_MAX));
  }
}

function find(cluster, id) {
  return cluster.members.find((member) => member.id === id);
}

function elected(name, term) {
  return `${name} became leader in term ${term}`;
}

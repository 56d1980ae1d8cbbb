import { ask } from "./api.js";
import { Charts } from "./charts.js";
import { bytes, element, repeat, table, time } from "./elements.js";

const POLL_MILLIS = 1000;
const HAPPENED_MAX = 100;

/** The members, how they are, and what this member did in the last ten minutes. */
export function show({ view, signal, report }) {
  const title = element("h1", { role: "status" }, "Cluster");
  const about = element("p", { class: "quiet" });
  const members = element("div");
  const memory = element("div");
  const charts = new Charts(signal);
  const happened = new Happened();
  charts.view.append(element("div", { class: "card" }, element("h2", {}, "Elections and changes"), happened.view));
  view.append(
    title, about,
    element("div", { class: "card" }, element("h2", {}, "Members"), members),
    charts.view,
    element("div", { class: "card" }, element("h2", {}, "Memory budget"), memory),
  );

  repeat(POLL_MILLIS, signal, async () => {
    try {
      const [cluster, history] = await Promise.all([
        ask("/v1/members", { signal }),
        ask(`/v1/history?after=${charts.last}`, { signal }),
      ]);
      const all = await Promise.all(cluster.members.map(async (member) => ({
        ...member,
        status: await ask(`/v1/status?member=${member.id}`, { signal }).catch(() => null),
      })));
      all.sort((one, other) => one.name.localeCompare(other.name, undefined, { numeric: true }));
      happened.past(history, all);
      happened.compare(cluster.leader, all);
      charts.add(history);
      title.textContent = headline(cluster, all);
      about.textContent = `Cluster ${cluster.clusterId}${clusterVersion(all)}`;
      memory.replaceChildren(memoryTable(all));
      members.replaceChildren(memberTable(cluster.leader, all), ...warnings(all));
      report(null);
    } catch (problem) {
      title.textContent = "This member does not answer";
      title.className = "bad";
      report(problem);
    }
  });

  function headline(cluster, all) {
    const leader = all.find((member) => member.id === cluster.leader);
    const silent = all.filter((member) => member.status === null).map((member) => member.name);
    const diverged = all.filter((member) => hasDiverged(member, all)).map((member) => member.name);
    const isUndecided = all.some((member) => member.status?.hashes?.undecided);
    title.className = leader && silent.length + diverged.length === 0 && !isUndecided ? "good" : "bad";
    return [
      leader ? `${leader.name} leads` : "No leader",
      silent.length > 0 ? `${silent.join(" and ")} ${silent.length > 1 ? "do" : "does"} not answer`
        : `all ${all.length} members answer`,
      ...diverged.map((name) => `${name} has diverged`),
      ...(isUndecided ? ["their states differ"] : []),
    ].join(", ");
  }
}

/** Members of earlier releases report no cluster version, no hashes and no budget. */
function clusterVersion(all) {
  const version = Math.max(...all.map((member) => member.status?.clusterVersion ?? 0));
  return version > 0 ? `, cluster version ${version}` : "";
}

function hasDiverged(member, all) {
  return all.some((other) => other.status?.hashes?.diverged.some((each) => each.id === member.id));
}

/** Use and limit of each share. The index of every member is limited by the smallest share. */
function memoryTable(all) {
  const names = [...new Set(all.flatMap((member) => Object.keys(member.status?.memory?.shares ?? {})))];
  const titles = names.map((name) => name[0].toUpperCase() + name.slice(1));
  return table("Memory budget", ["Name", "Budget", ...titles], all.map((member) => {
    const memory = member.status?.memory;
    return [
      member.name || member.id,
      memory?.shares ? bytes(memory.budgetBytes) : "–",
      ...names.map((name) => {
        const share = memory?.shares?.[name];
        return share ? shareCell(name, share.usedBytes, name === "index" ? memory.indexLimitBytes : share.limitBytes) : "–";
      }),
    ];
  }));
}

function shareCell(name, used, limit) {
  return used === undefined ? element("div", { class: "share" }, `up to ${bytes(limit)}`)
    : element("div", { class: "share" }, `${bytes(used)} of ${bytes(limit)}`,
      element("progress", { max: limit, value: used, "aria-label": name }));
}

function memberTable(leader, all) {
  const committed = Math.max(...all.map((member) => member.status?.commitIndex ?? 0));
  return table("Members", ["Name", "State", "Term", "Entries behind", "Revision", "Version", "Client URL"],
    all.map((member) => {
      const { status } = member;
      const diverged = hasDiverged(member, all);
      return [
        member.name || member.id,
        element("span", { class: `dot ${status && !diverged ? "good" : "bad"}` },
          stateOf(member, leader) + (diverged ? ", has diverged" : "")),
        status?.term ?? "–",
        status ? committed - status.appliedIndex : "–",
        status?.revision ?? "–",
        status?.version ?? "–",
        member.clientUrls.join(" ") || "–",
      ];
    }));
}

/** What the members warn of, under the names that metrics and "balsa doctor" use too; each text once. */
function warnings(all) {
  const warners = new Map();
  for (const member of all) {
    for (const warning of member.status?.warnings ?? []) {
      const text = `${warning.detail} (${warning.name})`;
      warners.set(text, [...warners.get(text) ?? [], member.name || member.id]);
    }
  }
  const lines = [...warners].map(([text, names]) => element("li", { class: "bad" }, `${names.join(", ")}: ${text}`));
  return lines.length > 0 ? [element("ul", { class: "list", "aria-label": "Warnings" }, ...lines)] : [];
}

function stateOf(member, leader) {
  if (member.status === null) {
    return "does not answer";
  }
  if (member.id === leader) {
    return "leads";
  }
  return member.learner ? "learns" : "follows";
}

/** What changed in the cluster, the newest first. */
class Happened {
  constructor() {
    this.view = element("ol", { class: "list" }, element("li", { class: "quiet" }, "Nothing in the last ten minutes."));
    this.before = null;
    this.empty = true;
  }

  /** Elections of before the page was opened, as this member saw them. */
  past(history, all) {
    if (this.before !== null) {
      return;
    }
    const nameOf = (id) => all.find((member) => member.id === id)?.name ?? id;
    let known = null;
    for (const sample of history.samples) {
      if (known !== null && sample.leader !== known && sample.leader !== "0") {
        const date = new Date(Date.now() - (history.nowMillis - sample.atMillis));
        this.add(date, `${nameOf(sample.leader)} leads since term ${sample.term}`);
      }
      known = sample.leader === "0" ? known : sample.leader;
    }
  }

  compare(leader, all) {
    const now = new Date();
    const before = this.before;
    this.before = { leader, members: new Map(all.map((member) => [member.id, member])) };
    if (before === null) {
      return;
    }
    for (const member of all) {
      const old = before.members.get(member.id);
      const name = member.name || member.id;
      if (!old) {
        this.add(now, `${name} joined${member.learner ? " as a learner" : ""}`);
      } else if (old.learner && !member.learner) {
        this.add(now, `${name} became a voter`);
      } else if ((old.status === null) !== (member.status === null)) {
        this.add(now, member.status ? `${name} answers again` : `${name} does not answer`);
      }
    }
    for (const [id, member] of before.members) {
      if (!this.before.members.has(id)) {
        this.add(now, `${member.name || id} was removed`);
      }
    }
    if (leader !== before.leader) {
      const term = Math.max(...all.map((member) => member.status?.term ?? 0));
      const name = this.before.members.get(leader)?.name;
      this.add(now, name ? `${name} leads since term ${term}` : "No leader is known");
    }
  }

  add(date, text) {
    if (this.empty) {
      this.empty = false;
      this.view.replaceChildren();
    }
    this.view.prepend(element("li", {}, element("span", { class: "quiet" }, `${time(date)} `), text));
    if (this.view.childElementCount > HAPPENED_MAX) {
      this.view.lastElementChild.remove();
    }
  }
}

import { askMember, NO_ANSWER } from "./api.js";
import { Changes } from "./changes.js";
import { Charts } from "./charts.js";
import { bytes, element, gauge, moment, note, number, repeat, table } from "./elements.js";
import { findings, linkableMembers, readCluster, stateOf, tolerance, troubles } from "./health.js";
import { Jobs } from "./jobs.js";
import { GoneLearners, mode, Steps } from "./managed.js";
import { nodesCard } from "./nodes.js";
import { labelAge } from "./outcomes.js";
import { update } from "./update.js";

const POLL_MILLIS = 1000;

/** The members, how they are, and what this member did in the last ten minutes. */
export function show({ view, signal, report }) {
  const title = element("h1", { role: "status" }, "Cluster");
  const about = note();
  const advice = element("ul", { class: "card findings", "aria-label": "Findings" });
  const figures = element("dl", { class: "card figures" });
  const members = element("div", { class: "card", hidden: true });
  const memberRows = element("div");
  const gone = new GoneLearners();
  const steps = new Steps();
  const machines = element("div", { class: "card", hidden: true });
  const jobs = new Jobs(signal);
  const chartsTitle = element("h2", {}, "The last ten minutes");
  const memory = element("div", { class: "card" });
  const charts = new Charts(signal);
  const changes = new Changes();
  let last = null; // The newest answer, and its date.
  charts.view.append(element("div", { class: "card" }, element("h2", {}, "Elections and changes"), changes.view));
  members.append(element("h2", {}, "Members"), memberRows, gone.view);
  view.append(title, about, advice, figures, members, steps.view, jobs.view, machines, nodesCard(signal), chartsTitle, charts.view, memory);
  const setReadAt = labelAge(view, signal);

  repeat(POLL_MILLIS, signal, async () => {
    try {
      const cluster = await readCluster(signal);
      if (cluster.waiting) {
        showWaiting(cluster);
        report(null);
        return;
      }
      const history = await askMember(`v1/history?after=${charts.last}`, { signal });
      last = { cluster, date: new Date() };
      setReadAt(Date.now());
      showCluster(cluster);
      changes.update(cluster, history);
      charts.add(history);
      report(null);
    } catch (problem) {
      if (!signal.aborted) {
        showFailure(problem);
      }
    }
  });

  function showCluster(cluster) {
    const wrong = troubles(cluster);
    const { own, leader, members: all } = cluster;
    jobs.update(leader !== null);
    headline(wrong, all.length === 1 ? "The only member is up" : `All ${all.length} members are up`, jobs.troubles(), jobs.notes());
    update(about, leader && `${leader.name} is the leader. `, `Cluster ${cluster.id}, cluster version ${own.clusterVersion}.${mode(own)}`);
    showFindings(findings(cluster));
    update(figures, ...totals(cluster));
    members.hidden = false;
    update(memberRows, memberTable(cluster));
    gone.update(cluster.gone);
    steps.update(own.steps);
    showMachines(cluster);
    update(chartsTitle, `The last ten minutes on ${own.self.name}, which serves this page`);
    update(memory, element("h2", {}, "Memory budget"), memoryTable(all));
  }

  /** Counts begin at a member's start, so they come from one member. */
  function showMachines({ leader, reports }) {
    const source = [leader?.status, ...reports].find((status) => status?.machines?.length > 0);
    machines.hidden = !source;
    if (source) {
      update(machines, element("h2", {}, "State machines"), machineTable(source.machines),
        note(`Commands and refusals since the start of ${source.self.name}.`));
    }
  }

  function showWaiting({ own, waiting }) {
    headline([`${own.self.name} is waiting`]);
    clear();
    showFindings([{ title: "It serves no requests yet", text: waiting }]);
  }

  /** Takes the figures away: old ones would show a healthy cluster. */
  function clear() {
    [about, figures, memberRows, memory].forEach((each) => each.replaceChildren());
    [members, steps.view, machines].forEach((each) => { each.hidden = true; });
    jobs.update(false);
    setReadAt(null);
  }

  function showFailure(problem) {
    const isSilent = problem.kind === NO_ANSWER;
    headline([isSilent ? `${last?.cluster.own.self.name ?? "This member"} does not respond` : "The cluster's state is unknown"]);
    clear();
    showFindings(isSilent && last ? [silence(last)] : []);
    report(isSilent && last ? null : problem);
  }

  function headline(wrong, otherwise, ofJobs = [], notes = []) {
    update(title, [wrong.join(" · ") || otherwise, ...ofJobs, ...notes].join(" · "));
    title.className = wrong.length + ofJobs.length > 0 ? "bad" : jobs.areAllKnown ? "good" : "";
    document.title = [...wrong, ...ofJobs, "Balsa"].join(" · ");
  }

  function showFindings(all) {
    update(advice, ...all.map((finding) => element("li", { "data-key": finding.title },
      element("strong", { class: "bad" }, finding.title), finding.text, ...finding.links ?? [])));
  }
}

/** The finding that the member which serves this page is gone, with links to the others. */
function silence({ cluster, date }) {
  const links = linkableMembers(cluster, location.origin)
    .flatMap(({ name, clientUrls }) => [" ", element("a", { href: clientUrls[0] }, name)]);
  return {
    title: `${cluster.own.self.name} serves this page, and last responded at ${moment(date)}`,
    text: `Start it, or check the network.${links.length > 0 ? " Other members have the same page:" : ""}`,
    links,
  };
}

/** Figures of the whole cluster. */
function totals(cluster) {
  const { own, members, reports } = cluster;
  const sum = (name) => number(reports.reduce((total, status) => total + status[name], 0));
  const [fullest] = members.filter((member) => freeBytes(member) !== null)
    .sort((one, other) => freeBytes(one) - freeBytes(other));
  return Object.entries({
    "Failures tolerated": tolerance(cluster),
    Keys: number(own.store.keys),
    "Quota used": gauge("Quota used", own.store.liveBytes, own.store.quotaBytes),
    [fullest && members.length > 1 ? `Least free disk (${fullest.name})` : "Free disk"]: fullest ? bytes(freeBytes(fullest)) : "–",
    Watches: sum("watches"),
    "Failed requests since start": sum("requestsFailed"),
  }).map(([name, value]) => element("div", {}, element("dt", {}, name), element("dd", {}, value)));
}

function memberTable(cluster) {
  const hasZones = cluster.members.some((member) => member.zone);
  const titles = ["Name", "State", ...hasZones ? ["Zone"] : [], "Leader priority", "Term", "Entries behind", "RTT from leader", "Revision", "Watches", "Failed requests", "Free disk", "Version", "Client URL"];
  return table("Members", titles, cluster.members.map((member) => {
    const { status } = member;
    return [
      element("strong", { class: "name" }, member.name),
      element("span", { class: `dot ${status && !member.hasDiverged ? "good" : "bad"}` }, stateOf(member, cluster)),
      ...hasZones ? [member.zone || "–"] : [],
      status?.leaderPriority ?? "–",
      String(status?.term ?? "–"),
      entriesBehind(member, cluster.leader) ?? "–",
      element("span", { class: "whole" }, roundTrip(member, cluster.leader) ?? "–"),
      String(status?.revision ?? "–"),
      status?.watches ?? "–",
      status?.requestsFailed ?? "–",
      element("span", { class: "whole" }, freeBytes(member) === null ? "–" : bytes(freeBytes(member))),
      status?.version ?? "–",
      member.clientUrls.length === 0 ? "–"
        : element("span", {}, ...member.clientUrls.map((url) => element("code", { class: "url" }, url))),
    ];
  }));
}

function machineTable(machines) {
  const titles = ["Name", "Version", "Commands", "Refusals", "Due timers", "Parked timers"];
  return table("State machines", titles, machines.map((machine) => [
    element("strong", { class: "name" }, machine.name),
    machine.version || "inactive",
    machine.commands,
    machine.refusals,
    machine.dueTimers,
    machine.parkedTimers,
  ]));
}

/** Null if it is not known; a member reports 0 in its first second. */
function freeBytes({ status }) {
  return status?.disk?.freeBytes > 0 || status?.disk?.full ? status.disk.freeBytes : null;
}

/**
 * The committed entries that a member lacks. Both indexes come from the leader's status: those of
 * two members are read at different moments.
 */
function entriesBehind(member, leader) {
  const progress = leader?.status?.members ?? [];
  const match = progress.find(({ id }) => id === member.id)?.match;
  if (!match) { // A new leader starts from 0, until the member answers.
    return null;
  }
  const committed = Math.min(leader.status.commitIndex, Math.max(...progress.map((each) => each.match)));
  return member === leader ? 0 : Math.max(0, committed - match);
}

/** The round-trip time of the leader's latest ping to a member. Null if it is not known. */
function roundTrip(member, leader) {
  const micros = leader?.status?.links?.find(({ id }) => id === member.id)?.roundTripMicros;
  return micros ? `${(micros / 1000).toFixed(1)} ms` : null;
}

/** Use and limit of each share. The index of every member is limited by the smallest share. */
function memoryTable(members) {
  const names = [...new Set(members.flatMap((member) => Object.keys(member.status?.memory.shares ?? {})))];
  const titles = names.map((name) => name[0].toUpperCase() + name.slice(1));
  return table("Memory budget", ["Name", "Budget", ...titles], members.map((member) => {
    const memory = member.status?.memory;
    return [
      element("strong", { class: "name" }, member.name),
      element("div", { class: "gauge" }, memory ? bytes(memory.budgetBytes) : "–"),
      ...names.map((name) => shareCell(name, memory)),
    ];
  }));
}

function shareCell(name, memory) {
  const share = memory?.shares[name];
  if (!share) {
    return "–";
  }
  const limit = name === "index" ? memory.indexLimitBytes : share.limitBytes;
  return share.usedBytes === undefined ? element("div", { class: "gauge" }, `up to ${bytes(limit)}`)
    : gauge(name, share.usedBytes, limit);
}

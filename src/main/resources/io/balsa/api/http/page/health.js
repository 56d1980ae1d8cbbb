import { askMember } from "./api.js";
import { counted, duration, moment } from "./elements.js";

const PEER_MILLIS = 5000;

/**
 * Asks the member that serves this page for all members and their status.
 *
 * Each member gets a status, null if it does not respond; and down, null unless it does not respond
 * and no other member is connected to it. The stopped and absent learners of a managed cluster are
 * not asked, and are listed apart as gone.
 *
 * A managed member that has no cluster yet gives only its own status, and what it is waiting for.
 */
export async function readCluster(signal) {
  const get = (path, millis) => askMember(path, { signal, millis });
  let own = await get("v1/status");
  const waiting = own.warnings?.find(({ name }) => name === "waiting")?.detail;
  if (waiting) {
    return { own, waiting };
  }
  const listed = await get("v1/members");
  const isGone = ({ id, learner, state }) => learner && ["stopped", "absent"].includes(state) && id !== own.self.id;
  const expected = listed.members.filter((member) => !isGone(member));
  const peers = await Promise.all(expected.map(({ id }) =>
    id !== own.self.id && get(`v1/status?member=${id}`, PEER_MILLIS).catch(() => null)));
  if (peers.includes(null)) { // That may have taken seconds, in which the leader was lost, or this member fell silent.
    own = await get("v1/status");
  }
  const statuses = expected.map(({ id }, i) => (id === own.self.id ? own : peers[i]));
  const reports = statuses.filter(Boolean);
  const members = expected.map((member, i) => ({
    ...member,
    name: nameOf(member, expected),
    status: statuses[i],
    down: statuses[i] ? null : outage(member.id, reports),
    hasDiverged: reports.some((status) => status.hashes.diverged.some(({ id }) => id === member.id)),
  })).sort(byName);
  return {
    id: listed.clusterId,
    own,
    reports,
    members,
    gone: listed.members.filter(isGone).sort(byName),
    leader: members.find((member) => member.id === own.leader?.id) ?? null,
  };
}

/** Names may repeat in a managed cluster. */
function nameOf({ id, name }, members) {
  return !name ? id : members.some((other) => other.name === name && other.id !== id) ? `${name} (${id})` : name;
}

function byName(one, other) {
  return one.name.localeCompare(other.name, undefined, { numeric: true });
}

/** The longest outage that is reported: a member that restarted counts from its own start. */
function outage(id, reports) {
  const links = reports.flatMap((status) => (status.links ?? []).filter((link) => link.id === id)
    .map((link) => ({ ...link, millis: status.clockMillis - link.downSinceMillis })));
  const [longest] = links.filter((link) => link.downSinceMillis > 0).sort((one, other) => other.millis - one.millis);
  return !longest || links.some((link) => link.connected) ? null
    : { since: new Date(longest.downSinceMillis), millis: longest.millis, trouble: longest.trouble };
}

/**
 * The other members whose first client URL can lead this browser to their page.
 *
 * A loopback URL cannot if the page was opened through a forwarded port. It would lead back to the
 * same port, or to an unrelated local process. So it counts only if no other member advertises it,
 * and if the page's own origin is an advertised URL.
 */
export function linkableMembers({ members, own }, origin) {
  const isLoopback = (url) => /^https?:\/\/(([^/]*\.)?localhost|127(\.\d+){3}|\[::1\]):/.test(url);
  const plain = (url) => (isLoopback(url) ? url.replace(/\/\/.*:/, "//localhost:") : url);
  const advertisers = (url) => members.filter(({ clientUrls }) => clientUrls.map(plain).includes(plain(url))).length;
  return members.filter(({ id, clientUrls: [url] }) => id !== own.self.id && /^https?:/.test(url)
    && (!isLoopback(url) || (advertisers(url) === 1 && advertisers(origin) > 0)));
}

export function stateOf(member, cluster) {
  if (member.down) {
    return `down since ${moment(member.down.since)} (${duration(member.down.millis)})`;
  }
  if (!member.status) {
    return "no response";
  }
  const role = member === cluster.leader ? "leader" : member.learner ? "learner" : "follower";
  const isStopping = ["stopping", "stopped"].includes(member.state);
  return [role, isStopping && "stopping", member.hasDiverged && "diverged"].filter(Boolean).join(", ");
}

/** What is wrong, in a few words each and the worst first; empty if all is well. */
export function troubles(cluster) {
  const these = (test, one, several) => {
    const found = cluster.members.filter(test);
    return found.length === 0 ? [] : [`${namesOf(found)} ${found.length === 1 ? one : several}`];
  };
  const warned = warnings(cluster).length;
  return [
    ...(cluster.reports.some((status) => status.foreignMembers?.length > 0) ? ["Another cluster is running"] : []),
    ...(cluster.leader ? [] : ["No leader"]),
    ...these((member) => member.down, "is down", "are down"),
    ...these((member) => !member.status && !member.down, "does not respond", "do not respond"),
    ...these((member) => member.hasDiverged, "has diverged", "have diverged"),
    ...(cluster.reports.some((status) => status.hashes.undecided) ? ["The members' states differ"] : []),
    ...(warned > 0 ? [counted(warned, "warning")] : []),
  ];
}

/** What an operator should know and do: a title and a text for each finding. */
export function findings(cluster) {
  const toStart = cluster.members.filter((member) => member.down && !member.hasDiverged); // A start cures no divergence.
  return [...toStart.map((member) => downFinding(member, cluster)), ...majority(cluster), ...warnings(cluster)];
}

/** How many more voters may fail, in words; the leader knows best. */
export function tolerance({ leader, own }) {
  const failures = leader?.status?.failuresTolerated ?? own.failuresTolerated;
  return failures < 0 ? "no quorum" : String(failures);
}

function majority({ members, own }) {
  const voters = members.filter((member) => !member.learner);
  const up = voters.filter((member) => !member.down).length;
  const needed = Math.floor(voters.length / 2) + 1;
  if (up < needed) {
    return [{
      title: `No quorum: ${own.self.name} reaches ${up} of ${voters.length} voters, and needs ${needed}`,
      text: `It cannot serve writes or linearizable reads. Start the other members; if they are running, check the network of ${own.self.name}.`,
    }];
  }
  return up === needed && up < voters.length ? [{
    title: `Only ${up} of ${voters.length} voters are up`,
    text: "One more failure loses quorum: do not restart another member now.",
  }] : [];
}

function downFinding({ name, down, clientUrls, clientPort, learner }, { reports, own, leader, members }) {
  const title = `${name} is down since ${moment(down.since)}${down.trouble && ` (${down.trouble})`}`;
  if (own.managed) {
    const hasSpare = leader && members.some((member) => member.learner && member.status);
    return {
      title,
      text: learner ? "It has no vote, so nothing needs to be done."
        : hasSpare ? "The leader gives its vote to a learner that has caught up, after voter-timeout."
          : `Start ${name}${leader ? ", or a spare instance to take its vote" : ""}. For the cause, diagnose the cluster.`,
    };
  }
  if (reports.some((status) => status.foreignMembers?.some((foreign) => foreign.name === name))) {
    return {
      title: `${name} runs in another cluster`,
      text: "Choose the cluster to keep before you start or remove any member. For the steps, diagnose the cluster.",
    };
  }
  return clientUrls.length === 0 && clientPort !== false ? {
    title: `${name} has never started`,
    text: "Start it with initial-cluster-state=existing, or remove it.",
  } : {
    title,
    text: `Start ${name}, or restart it if it hangs. If it is permanently lost, remove it and add a new member.`
      + " For the cause and the exact steps, diagnose the cluster.",
  };
}

/**
 * What the members warn of, under the names that metrics and findings use too; each text once.
 * A voter that is down has a finding of its own.
 */
function warnings({ members }) {
  const byText = new Map();
  const isShownDown = ({ id, learner }) => learner || members.some((member) => member.id === id && member.down);
  for (const member of members) {
    for (const { name, detail } of member.status?.warnings ?? []) {
      if (name !== "voter-silent" || !member.status.silentMembers.every(isShownDown)) {
        byText.set(detail, { name, warners: [...byText.get(detail)?.warners ?? [], member] });
      }
    }
  }
  return [...byText].map(([text, { name, warners }]) => ({ title: `Warning ${name}, from ${namesOf(warners)}`, text }));
}

function namesOf(members) {
  return new Intl.ListFormat("en-GB").format(members.map((member) => member.name));
}

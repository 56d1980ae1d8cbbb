import { ask, bytesOf, escaped, remove, textOf } from "./api.js";
import { element, number, shortened, table } from "./elements.js";
import { writes } from "./settings.js";
import { writeFailure } from "./value.js";

const WAITERS_MAX = 5;
const HOLDERS_MAX = 20;

/**
 * The locks and elections on these leases. A lock is a queue: keys NAME/LEASE or NAME/LEASE-NUMBER,
 * each attached to its lease. The oldest holds it. Keys of readers end in -read, and those of a
 * semaphore in -of-PERMITS: several of them hold, and each has a row.
 *
 * @param tell is given the outcome of breaking a lock
 */
export async function lockTable(leases, signal, tell) {
  const names = new Set(leases.flatMap((lease) =>
    lease.keys.filter((key) => key.replace(/-\d+(-read|-of-\d+)?$/, "").endsWith(`/${lease.id}`))
      .map((key) => key.slice(0, key.lastIndexOf("/")))));
  const left = new Map(leases.map((lease) => [lease.id, lease.remainingSeconds]));
  const rows = await Promise.all([...names].sort().map(async (name) => {
    const prefix = escaped(new TextEncoder().encode(`${name}/`));
    const queue = await ask(`/v1/kv?prefix=${prefix}&limit=1000`, { signal }).catch(skipIfHidden);
    const keys = queue?.items.sort((one, other) => one.createRevision - other.createRevision) ?? [];
    const holders = holderCount(keys);
    return keys.slice(0, Math.min(holders, HOLDERS_MAX)).map((holder, index) => [
      element("code", { class: "key" }, name),
      element("code", { class: "value" }, ownerOf(holder)),
      element("code", { class: "whole" }, holder.lease ?? "–"),
      holder.createRevision,
      left.get(holder.lease) ?? "–",
      index === 0 ? waiterList(keys.slice(holders, holders + WAITERS_MAX), queue.count - holders) : "–",
      ...(writes ? [breakButton(name, holder, tell)] : []),
    ]);
  }));
  const held = rows.flat();
  const titles = ["Name", "Held by", "Lease", "Since revision", "Seconds left", "Waiting", ...(writes ? ["Action"] : [])];
  return held.length === 0 ? element("p", { class: "quiet" }, "None.") : table("Locks", titles, held);
}

/** The rule of the client's HolderLimit. */
function holderCount(keys) {
  let limit = Infinity;
  const firstWaiter = keys.findIndex((item, ahead) => {
    const key = textOf(bytesOf(item, "key"));
    limit = Math.min(limit, key.endsWith("-read") ? Infinity : Number(/-of-([1-9]\d*)$/.exec(key)?.[1] ?? 1));
    return ahead >= limit;
  });
  return firstWaiter < 0 ? keys.length : firstWaiter;
}

/** Null for what has ended meanwhile, or what this user may not read. */
export function skipIfHidden(problem) {
  if (problem.status === 403 || problem.status === 404) {
    return null;
  }
  throw problem;
}

/** Clients of etcd and of earlier releases leave the value empty. */
function ownerOf(item) {
  return shortened(textOf(bytesOf(item, "value"))) || `lease ${item.lease}`;
}

function waiterList(first, count) {
  const more = count - first.length;
  return element("div", { class: "value" },
    ...first.map((waiter) => element("div", {}, element("code", {}, ownerOf(waiter)))),
    more > 0 ? `and ${number(more)} more` : null,
    count === 0 ? "nobody" : null);
}

function breakButton(name, holder, tell) {
  const owner = ownerOf(holder);
  return element("button", {
    type: "button",
    onclick: () => confirm(`Take ${name} from ${owner}? It may go on working beside its successor.`)
      && remove(bytesOf(holder, "key"), holder).then(
        () => tell(`${name} was taken from ${owner}.`),
        (problem) => tell(problem.status === 412 ? `Rejected: the key of ${owner} has changed or is gone.` : writeFailure(problem))),
  }, "Break");
}

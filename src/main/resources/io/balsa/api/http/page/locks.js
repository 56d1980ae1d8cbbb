import { bytesOf, remove, textOf } from "./api.js";
import { counted, element, lines, note, number, shortened, table } from "./elements.js";
import { attempt } from "./outcomes.js";
import { writes } from "./settings.js";

const ROWS_MAX = 1000; // For each kind, so that many locks do not hide an election.
const WHOLE_BYTES_MAX = 512; // The list cuts values at about 1 KiB, and a cut value would never compare as equal.
const TITLES = ["Name", "Kind", "Held by", "Token", "Lease", "Seconds left", "Waiting", ...(writes ? ["Action"] : [])];

export const LOCK_KINDS = ["lock", "job", "semaphore", "election"];

/**
 * A table with a row for each holder. The member decides which keys are locks, and who holds them.
 *
 * @param lists what was read for each of LOCK_KINDS
 */
export function lockList(lists, leases) {
  const left = new Map(leases.map((lease) => [lease.id, lease.remainingSeconds]));
  const total = lists.flatMap(({ all }) => all).reduce((sum, lock) => sum + lock.holderCount, 0);
  const held = LOCK_KINDS.flatMap((kind, i) =>
    lists[i].all.flatMap((lock) => lock.holders.map((holder) => ({ kind, lock, holder }))).slice(0, ROWS_MAX));
  const rows = held.map(({ kind, lock, holder }) => [
    element("code", { class: "key" }, shortened(lock.name)),
    kind,
    element("code", { class: "value" }, ownerOf(holder)),
    String(holder.createRevision),
    element("code", { class: "whole" }, holder.lease ?? "–"),
    left.get(holder.lease) ?? "–",
    holder === lock.holders[0] ? waiterList(lock) : "–",
    ...(writes ? [breakButton(`${kind} ${shortened(lock.name)}`, holder)] : []),
  ]);
  const gaps = lists.map(({ gap }) => gap).filter(Boolean);
  if (rows.length < total) {
    gaps.push(note(`${number(rows.length)} of ${counted(total, "holder")} are shown. The command balsa lock list shows all.`));
  }
  // A new holder gets a new row, so that a click or the focus never passes to its Break button.
  const ids = held.map(({ holder }) => `${holder.createRevision} ${holder.key ?? holder.keyBase64}`);
  return [...gaps, rows.length > 0 ? table("Locks", TITLES, rows, ids) : gaps.length > 0 ? null : note("None.")];
}

/** etcd's clients leave the value empty. */
function ownerOf(item) {
  return shortened(textOf(bytesOf(item, "value")) || (item.lease ? `lease ${item.lease}` : textOf(bytesOf(item, "key"))));
}

function waiterList({ waiters, waiterCount }) {
  return waiterCount === 0 ? "nobody" : element("div", { class: "value" }, lines(waiters.map(ownerOf)),
    waiters.length < waiterCount ? note(`These are the first ${waiters.length} of ${number(waiterCount)}.`) : null);
}

function breakButton(lock, holder) {
  const [owner, value] = [ownerOf(holder), bytesOf(holder, "value")];
  const seen = { createRevision: holder.createRevision, lease: holder.lease, value: value.length > WHOLE_BYTES_MAX ? null : value };
  return element("button", {
    type: "button",
    "aria-label": `Break: ${lock}`,
    onclick: () => confirm(`Take the ${lock} from ${owner}? It may go on working beside its successor.`)
      && attempt(`The ${lock}`, `Taken from ${owner}.`, remove(bytesOf(holder, "key"), seen, "the holder has changed, so nothing was taken")),
  }, "Break");
}

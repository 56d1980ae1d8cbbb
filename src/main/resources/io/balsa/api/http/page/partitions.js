import { element, note, shortened, table } from "./elements.js";

const ROWS_MAX = 1000;
const TITLES = ["Name", "Partitions", "Owner", "Assignee"];

/** Who owns each partition, and who should own it. Partitions that agree in both share a row. */
export function partitionList({ all, gap }) {
  const shares = all.flatMap(({ name, shares }) => shares.map((share) => ({ name, ...share })));
  const rows = shares.slice(0, ROWS_MAX).map(({ name, partitions, owner, assignee }) => [
    element("code", { class: "key" }, shortened(name)),
    element("code", {}, partitions),
    owner === null ? element("span", { class: "bad" }, "nobody") : element("code", { class: "value" }, shortened(owner)),
    element("code", { class: "value" }, shortened(assignee)),
  ]);
  if (rows.length === 0) {
    return [gap ?? note("None.")];
  }
  return [
    gap,
    rows.length < shares.length ? note(`Only the first ${ROWS_MAX} rows are shown. The command balsa partition list shows all.`) : null,
    table("Partitions", TITLES, rows, shares.map(({ name, owner, assignee }) => JSON.stringify([name, owner, assignee]))),
    ...all.flatMap(({ name, count, standby }) => standby.map((each) =>
      note(`${shortened(name)}: ${shortened(each.instance)} stands by, because its count is ${each.count} instead of ${count}.`))),
  ];
}

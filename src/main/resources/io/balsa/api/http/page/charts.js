import { bytes, element, time } from "./elements.js";

const WINDOW_SECONDS = 600;
const HEIGHT = 190;

// Seconds between the labels of the time axis; the steps are small, so that several labels fit.
const TIME_STEPS = [1, 2, 5, 10, 15, 20, 30, 60, 120, 180, 300];

// A counter falls when the member restarts.
const rate = (name) => (sample, before) => (sample[name] < before[name] ? null
  : ((sample[name] - before[name]) * 1000) / (sample.atMillis - before.atMillis));
// A founding, a restore and the start of a waiting member raise the revision by a billion or more.
const revisionRate = (sample, before) => (sample.revision - before.revision >= 1e9 ? null : rate("revision")(sample, before));
const millis = (name) => (sample) => (sample[name] === 0 ? null : sample[name] / 1000);
const size = (name) => (sample) => sample[name];

const CHARTS = [
  {
    title: "Requests per second",
    lines: [["cluster revisions", revisionRate], ["reads", rate("reads")], ["failed", rate("requestsFailed")]],
  },
  {
    title: "Write latency, ms",
    lines: [["p50", millis("writeMicrosP50")], ["p99", millis("writeMicrosP99")]],
  },
  {
    title: "Log fsync latency, ms",
    lines: [["mean", (sample, before) => {
      const syncs = sample.fsyncs - before.fsyncs;
      return syncs > 0 ? (sample.fsyncMicros - before.fsyncMicros) / syncs / 1000 : null;
    }]],
  },
  {
    title: "Store",
    unit: bytes,
    lines: [["quota used", size("liveBytes")], ["values and history", size("inUseBytes")], ["all files", size("diskBytes")]],
  },
  { title: "Store heap usage", unit: bytes, lines: [["heap", size("memoryBytes")]] },
];

/** The values without a neighbour: no line shows them, so they get a point. */
const alone = (plot, line) => plot.data[line].flatMap((value, i, all) =>
  (value === null || (all[i - 1] ?? null) !== null || (all[i + 1] ?? null) !== null ? [] : [i]));

/** Charts of the last ten minutes of one member. */
export class Charts {
  constructor(signal) {
    this.view = element("div", { class: "grid" });
    this.last = 0; // The time of the newest sample, by the clock of the member.
    this.newest = null;
    this.times = [];
    this.charts = CHARTS.map((chart) => new Chart(chart, this.view, signal));
  }

  add(history) {
    if (history.nowMillis < this.last) { // The member's clock has started again, with its machine.
      this.last = 0;
      this.newest = null;
    }
    if (history.samples.length === 0) {
      return;
    }
    const offset = Date.now() - history.nowMillis;
    for (const sample of history.samples) {
      if (this.newest !== null) {
        this.times.push((offset + sample.atMillis) / 1000);
        this.charts.forEach((chart) => chart.add(sample, this.newest));
      }
      this.newest = sample;
    }
    this.last = this.newest.atMillis;
    const old = this.times.findIndex((time) => time > this.times[this.times.length - 1] - WINDOW_SECONDS);
    this.times.splice(0, old);
    this.charts.forEach((chart) => chart.draw(this.times, old));
  }
}

class Chart {
  constructor({ title, unit, lines }, view, signal) {
    this.lines = lines;
    this.unit = unit ?? ((value) => value.toLocaleString("en", { maximumFractionDigits: value < 10 ? 2 : 0 }));
    this.values = lines.map(() => []);
    this.place = element("div", { class: "chart", role: "img", "aria-label": title });
    view.append(element("div", { class: "card" }, element("h2", {}, title), this.place));
    const resized = new ResizeObserver(() => this.plot?.setSize(this.size()));
    resized.observe(this.place);
    const scheme = matchMedia("(prefers-color-scheme: dark)");
    const recolour = () => {
      this.plot?.destroy();
      this.plot = null;
    };
    scheme.addEventListener("change", recolour);
    signal.addEventListener("abort", () => {
      resized.disconnect();
      scheme.removeEventListener("change", recolour);
      this.plot?.destroy();
    }, { once: true });
  }

  add(sample, before) {
    this.lines.forEach(([, value], i) => this.values[i].push(value(sample, before)));
  }

  draw(times, old) {
    this.values.forEach((line) => line.splice(0, old));
    this.plot ??= this.create();
    this.plot.setData([times, ...this.values]);
    if (this.plot.cursor.idx === null) {
      this.plot.setLegend({ idx: times.length - 1 });
    }
    const newest = this.values.map((line, i) => `${this.lines[i][0]} ${this.text(line[line.length - 1])}`);
    this.place.setAttribute("aria-label", newest.join(", "));
  }

  text(value) {
    return value === null || value === undefined ? "–" : this.unit(value);
  }

  size() {
    return { width: Math.max(200, this.place.clientWidth), height: HEIGHT };
  }

  create() {
    const colour = (name) => getComputedStyle(document.documentElement).getPropertyValue(name).trim();
    const axis = { stroke: colour("--quiet"), grid: { stroke: colour("--line"), width: 1 }, ticks: { show: false } };
    const clock = (_, ticks, _axis, _space, step) =>
      ticks.map((tick) => time(new Date(tick * 1000)).slice(0, step < 60 ? 8 : 5));
    const steps = this.unit === bytes ? { incrs: Array.from({ length: 50 }, (_, i) => 2 ** i) } : {};
    return new uPlot({
      ...this.size(),
      cursor: { y: false },
      scales: { x: { time: false }, y: { range: (_, least, most) => [0, Math.max(most, 1e-3) * 1.05] } },
      axes: [
        { ...axis, size: 30, space: 64, incrs: TIME_STEPS, values: clock },
        { ...axis, ...steps, size: 64, values: (_, ticks) => ticks.map((tick) => this.text(tick)) },
      ],
      series: [
        { label: "at", value: (_, value) => (value === null ? "–" : time(new Date(value * 1000))) },
        ...this.lines.map(([label], i) => ({
          label,
          stroke: colour(["--first", "--second", "--third"][i]),
          width: 1.5,
          points: { size: 4, filter: alone },
          value: (_, value) => this.text(value),
        })),
      ],
    }, [[], ...this.lines.map(() => [])], this.place);
  }
}

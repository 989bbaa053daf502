// <total-chart> shows one total: its current value, and its course over the last hour. Under the pointer, all
// charts show their values of that time.

import { duration, time } from "../format.js";
import { html, render } from "../vendor/lit-html.js";

const heightPx = 64;
const dark = matchMedia("(prefers-color-scheme: dark)");

class TotalChart extends HTMLElement {
  #total; // {title, series, format, detail, floor}; the scale reaches at least `floor`
  #plot;
  #resizes = new ResizeObserver(() => this.#plot.setSize(this.#size()));
  #repaint = () => this.#plot.redraw();

  set total(total) {
    this.#total = total;
    this.#plot?.setData(total.series);
    this.#showText();
  }

  connectedCallback() {
    const colour = (property) => () => getComputedStyle(this.#area())[property];
    const options = {
      ...this.#size(),
      padding: [4, 0, 1, 0],
      legend: { show: false },
      cursor: { y: false, drag: { x: false }, sync: { key: "totals" }, points: { size: 7 } },
      axes: [{ show: false }, { show: false }],
      scales: {
        x: { time: false },
        y: { range: (_, low, high) => [0, Math.max(1.2 * high, this.#total.floor)] },
      },
      series: [
        {},
        { stroke: colour("color"), fill: colour("stopColor"), width: 1.5, points: { show: false } },
      ],
      hooks: { setCursor: [() => this.#showText()] },
    };
    this.#plot = new uPlot(options, this.#total.series, this.#area());
    this.#resizes.observe(this);
    dark.addEventListener("change", this.#repaint);
  }

  disconnectedCallback() {
    this.#resizes.disconnect();
    dark.removeEventListener("change", this.#repaint);
    this.#plot.destroy();
  }

  #area = () => this.querySelector(".plot");
  #size = () => ({ width: this.#area().clientWidth, height: heightPx });

  #showText() {
    const {
      title,
      series: [times, values],
      format,
      detail,
    } = this.#total;
    const pointed = this.#plot?.cursor.idx ?? null;
    const isPointed = pointed !== null && pointed < values.length;
    const spanMs = Math.round((times.at(-1) - times[0]) / 1e3) * 1e3;
    const span = spanMs >= 59 * 60e3 ? "hour" : duration(spanMs);
    render(
      html`<h2>${title}</h2>
        <p class="value">${format(values.at(isPointed ? pointed : -1))}</p>
        <p class="detail">${isPointed ? `at ${time(times[pointed])}` : detail}</p>
        <div class="plot" aria-hidden="true"></div>
        <p class="axis"><span>last ${span}</span><span>peak ${format(Math.max(...values))}</span></p>`,
      this,
    );
  }
}

customElements.define("total-chart", TotalChart);

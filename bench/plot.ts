/** One variant, measured at several rates. */
export interface Series {
  name: string;
  /** Events per second, and the median latency. */
  points: readonly { published: number; done: number; medianMs: number }[];
}

const size = { width: 640, height: 400 };
const margin = { left: 60, right: 20, top: 50, bottom: 50 };
const colours = ["#1f6fb2", "#d1652b"];
const steps = 4;

const escaped = (text: string) => text.replace(/&/g, "&amp;").replace(/</g, "&lt;");

/** Plots completed against published events as SVG, on equal axes. */
export function renderPlot(series: readonly Series[]): string {
  const end = Math.max(...series.flatMap(({ points }) => points.flatMap(({ published, done }) => [published, done])));
  const most = { x: end, y: end };
  const left = (x: number) => margin.left + (x / most.x) * (size.width - margin.left - margin.right);
  const top = (y: number) => size.height - margin.bottom - (y / most.y) * (size.height - margin.top - margin.bottom);
  const text = (x: number, y: number, anchor: string, content: string, more = "") =>
    `<text x="${x.toFixed(1)}" y="${y.toFixed(1)}" text-anchor="${anchor}"${more}>${escaped(content)}</text>`;
  const ticks = Array.from({ length: steps + 1 }, (_, step) => step / steps).flatMap((share) => [
    `<path d="M${left(0)} ${top(share * most.y).toFixed(1)}H${left(most.x)}" stroke="#ddd"/>`,
    text(left(0) - 8, top(share * most.y) + 4, "end", (share * most.y).toFixed(0)),
    text(left(share * most.x), top(0) + 18, "middle", (share * most.x).toFixed(0)),
  ]);
  const lines = series.flatMap(({ name, points }, index) => {
    const colour = colours[index % colours.length];
    const path = points.map(({ published, done }) => `${left(published).toFixed(1)},${top(done).toFixed(1)}`).join(" ");
    return [
      `<polyline points="${path}" fill="none" stroke="${colour}" stroke-width="2.5"/>`,
      text(left(0) + 10, 20 + index * 18, "start", name, ` fill="${colour}" font-weight="bold"`),
    ];
  });
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${size.width} ${size.height}" font-family="sans-serif" font-size="13">`,
    "<title>events worked on a second, over events published a second</title>",
    '<rect width="100%" height="100%" fill="white"/>',
    ...ticks,
    ...lines,
    text(size.width / 2, size.height - 10, "middle", "events published a second"),
    text(16, size.height / 2, "middle", "events worked on a second", ` transform="rotate(-90 16 ${size.height / 2})"`),
    "</svg>\n",
  ].join("\n");
}

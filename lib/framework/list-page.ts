export interface ListPageOptions {
  service: string;
  /** The plural noun for the listed items. */
  items: string;
  /** The API path. It returns an object with the list in `field`. */
  path: string;
  field: string;
  columns: readonly Column[];
}

export interface Column {
  heading: string;
  /** A browser-side JavaScript expression over `item`. */
  value: string;
  isNumber?: boolean;
}

/**
 * A self-refreshing list page that calls the API as the browser's user. When served at `<service>.<domain>`, it links
 * to the console at `<domain>`.
 */
export function listPage({ service, items, path, field, columns }: ListPageOptions): string {
  const classOf = ({ isNumber }: Column) => (isNumber ? ' class="number"' : "");
  const headings = columns.map((column) => `<th${classOf(column)}>${column.heading}</th>`).join("");
  const cells = columns.map(({ value, isNumber = false }) => `cell(${value}, ${isNumber})`).join(",\n    ");
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<title>${service}</title>
<style>
body { font: 15px system-ui, sans-serif; margin: 2rem; color: #222; }
table { border-collapse: collapse; min-width: 40rem; }
th, td { text-align: left; padding: .35rem .8rem; border-bottom: 1px solid #ddd; }
td.number, th.number { text-align: right; }
</style>
</head>
<body>
<h1>${service}</h1>
<p id="console" hidden><a>The cluster's console</a></p>
<p id="state">Loading</p>
<table>
<thead><tr>${headings}</tr></thead>
<tbody id="items"></tbody>
</table>
<script>
const own = "//${service.toLowerCase()}.";
if (location.origin.includes(own)) {
  const link = document.getElementById("console");
  link.firstChild.href = location.origin.replace(own, "//");
  link.hidden = false;
}
const cell = (text, isNumber) => {
  const td = document.createElement("td");
  td.textContent = text;
  if (isNumber) td.className = "number";
  return td;
};
const row = (item) => {
  const tr = document.createElement("tr");
  tr.append(
    ${cells},
  );
  return tr;
};
const refresh = async () => {
  const state = document.getElementById("state");
  try {
    // fetch rejects URLs with credentials, and location.origin omits them.
    const response = await fetch(location.origin + "${path}");
    if (!response.ok) throw new Error("${service} returned " + response.status);
    const items = (await response.json()).${field};
    document.getElementById("items").replaceChildren(...items.map(row));
    state.textContent = items.length + " ${items}";
  } catch (error) {
    state.textContent = error.message;
  }
};
refresh();
setInterval(refresh, 5000);
</script>
</body>
</html>
`;
}

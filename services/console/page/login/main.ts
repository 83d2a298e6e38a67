/** Served by the ingress proxy, which sets a session cookie or explains the rejection. */
const sessionPath = "/_drover/session";

const form = document.querySelector("form") as HTMLFormElement;
const error = document.querySelector("[role=alert]") as HTMLElement;

const base64 = (text: string) => btoa(String.fromCharCode(...new TextEncoder().encode(text)));

/** Exchanges an Authorization header for a session, and continues to the requested page. */
async function logIn(authorization: string): Promise<void> {
  error.textContent = "";
  // The page's URL may contain credentials, which fetch rejects; the origin does not.
  const url = new URL(sessionPath, location.origin);
  const answer = await fetch(url, { method: "POST", headers: { Authorization: authorization } }).catch(() => undefined);
  if (!answer?.ok) {
    error.textContent = answer ? await answer.text() : "The cluster is unreachable. Try again.";
  } else if (location.pathname === "/_drover/login") {
    location.replace(new URL("/", location.origin));
  } else {
    // The proxy served this page at the URL that the user requested.
    location.reload();
  }
}

form.addEventListener("submit", (event) => {
  event.preventDefault();
  const { username, password } = Object.fromEntries(new FormData(form));
  void logIn(`Basic ${base64(`${username}:${password}`)}`);
});

/** Shows the single sign-on link if an OIDC provider is configured. */
async function offerProvider(): Promise<void> {
  const answer = await fetch(new URL("/_drover/oidc", location.origin)).catch(() => undefined);
  if (answer?.status !== 204) return;
  const offer = document.querySelector("#provider") as HTMLElement;
  const { origin, pathname, search, hash } = location;
  const to = pathname === "/_drover/login" ? origin : origin + pathname + search + hash;
  (offer.firstElementChild as HTMLAnchorElement).search = String(new URLSearchParams({ to }));
  offer.hidden = false;
}

void offerProvider();

/** `drover open` passes a ticket that is valid for one minute. */
const ticket = /^#(ticket:.+)$/.exec(location.hash)?.[1];
if (ticket) {
  history.replaceState(null, "", location.pathname);
  void logIn(`Bearer ${ticket}`);
}
